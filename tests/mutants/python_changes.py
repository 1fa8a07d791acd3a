"""List each small change of the functions in a Python file. go_changes.go does the same for Go."""
import ast
import dataclasses
import itertools

OTHER_COMPARISON = {ast.Lt: "<=", ast.LtE: "<", ast.Gt: ">=", ast.GtE: ">", ast.Eq: "!=", ast.NotEq: "==",
                    ast.In: "not in", ast.NotIn: "in", ast.Is: "is not", ast.IsNot: "is"}
OTHER_CONSTANTS = {"0": ["1"], "1": ["0", "2"], "True": ["False"], "False": ["True"]}


@dataclasses.dataclass
class Change:
    function: str
    original: str  # these two are for the mutant's name
    change: str
    start: int  # the bytes to replace
    end: int
    replacement: str


def is_action(node):
    is_call = isinstance(node, ast.Expr) and isinstance(node.value, ast.Call)
    return is_call or isinstance(node, (ast.Assign, ast.AugAssign))


def guards_one_statement(node):
    """A false condition would then be the same mutant as the deleted statement."""
    return isinstance(node, ast.If) and not node.orelse and len(node.body) == 1 and is_action(node.body[0])


class Changer:
    def __init__(self, source, function):
        self.source, self.function, self.changes = source, function, []
        self.line_starts = [0, *itertools.accumulate(map(len, source.splitlines(keepends=True)))]

    def start(self, node):
        return self.line_starts[node.lineno - 1] + node.col_offset

    def end(self, node):
        return self.line_starts[node.end_lineno - 1] + node.end_col_offset

    def text(self, node):
        return self.source[self.start(node):self.end(node)].decode()

    def replace(self, node, replacement, original=None, change=None):
        original = (original or self.text(node)).partition("\n")[0]
        self.changes.append(Change(self.function, original, change or replacement, self.start(node), self.end(node),
                                   replacement))

    def replace_inside(self, around, start, end, replacement):
        """Replace some bytes. They alone would be a poor name, so the name has the code around them."""
        before, after = self.source[self.start(around):start], self.source[end:self.end(around)]
        self.replace(around, before.decode() + replacement + after.decode())

    def visit(self, node, around):
        if is_action(node):
            self.replace(node, "pass", change="deleted")
        if isinstance(node, ast.Assign) and isinstance(node.targets[0], ast.Tuple):
            self.drop_targets(node)
        if isinstance(node, (ast.If, ast.IfExp)):
            self.replace(node.test, "True")
        if isinstance(node, (ast.If, ast.IfExp, ast.While)) and not guards_one_statement(node):
            self.replace(node.test, "False")
        if isinstance(node, ast.BoolOp):
            for operand in node.values:
                self.replace(operand, str(isinstance(node.op, ast.And)))
        if isinstance(node, ast.Compare):
            self.change_comparisons(node)
        if isinstance(node, ast.Call) and self.text(node.func) in ("min", "max"):
            for argument in node.args:
                self.replace(node, self.text(argument))
        if isinstance(node, ast.Constant):
            for other in OTHER_CONSTANTS.get(self.text(node), []):
                self.replace_inside(around, self.start(node), self.end(node), other)

        for child in ast.iter_child_nodes(node):
            self.visit(child, around if isinstance(node, ast.UnaryOp) else node)

    def drop_targets(self, node):
        for target in node.targets[0].elts:
            if self.text(target).lstrip("*") != "_":
                self.replace(target, "_", self.text(node), "without " + self.text(target))

    def change_comparisons(self, node):
        for left, operator, right in zip([node.left, *node.comparators], node.ops, node.comparators):
            self.replace_inside(node, self.end(left), self.start(right), f" {OTHER_COMPARISON[type(operator)]} ")


def changes_of(source):
    """Return the changes for the bytes of a file, in the order of its lines."""
    functions = []
    for node in ast.parse(source).body:
        if isinstance(node, ast.FunctionDef):
            functions.append((node.name, node))
        elif isinstance(node, ast.ClassDef):
            methods = [method for method in node.body if isinstance(method, ast.FunctionDef)]
            functions += [(node.name if method.name == "__init__" else method.name, method) for method in methods]

    changes = []
    for name, function in functions:
        changer = Changer(source, name)
        for statement in function.body:
            changer.visit(statement, function)
        changes += changer.changes
    return changes
