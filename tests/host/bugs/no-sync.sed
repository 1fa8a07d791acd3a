# The journal is written but never synced, so a power cut loses it.
# Needs seccomp.
s/^        os.fsync(self.file.fileno())$/        pass/
