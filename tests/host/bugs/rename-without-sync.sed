# A new file is synced and renamed, but the directory is not synced. A power cut undoes the rename.
# Needs seccomp.
/^            self.file.write(/d
s/^            self.sync()$/            path = self.file.name.removesuffix("~"); self.file = open(path + "~", "w"); json.dump([vote, 1, node.log[1:]], self.file); self.sync(); os.rename(path + "~", path)/
