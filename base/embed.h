/* base/embed.h - embeds files in the program. */
#ifndef BASE_EMBED_H
#define BASE_EMBED_H

/* Define `embedded_SYMBOL`, which holds the file's contents at build time, followed by a null
 * byte. */
#define EMBED(symbol, file)                                                                        \
    __asm__(".section .rodata\n"                                                                   \
            ".global embedded_" #symbol "\n"                                                       \
            "embedded_" #symbol ":\n"                                                              \
            ".incbin \"" file "\"\n"                                                               \
            ".byte 0\n"                                                                            \
            ".previous\n");                                                                        \
    extern const char embedded_##symbol[];

#endif
