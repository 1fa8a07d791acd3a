// func callersFrame() *link
TEXT ·callersFrame(SB), $0-8
	MOVQ BP, ret+0(FP)
	RET
