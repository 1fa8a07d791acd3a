# Messages are sent before the state is saved, so a node that crashes in between breaks a promise.
# Needs seccomp.
# The search is slow, so tests run only the plan.
s/^            journal.save(node) .*$/            [write_message(name, *message) for message in node.messages]; node.messages = []; sys.stdout.flush(); journal.save(node)/
