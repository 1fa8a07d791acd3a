# The file is emptied and written again, so a crash between these steps loses the whole state.
# Needs seccomp.
s/^            self.file.write(.*$/            self.file.truncate(0); self.file.write(json.dumps([vote, 1, node.log[1:]]))/
