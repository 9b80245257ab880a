"""Lists what callers of surestate.scheduler can use. It reads the source, since importing that package needs gRPC."""

import ast
from collections.abc import Iterator
from pathlib import Path

import surestate

PACKAGE = Path(surestate.__file__).parent / "scheduler"

# Only the library makes instances of the other classes.
CONSTRUCTED = {"Connection", "Scheduler"}


def parse(module):
    return ast.parse((PACKAGE / f"{module}.py").read_text()).body


def exported() -> Iterator[ast.stmt]:
    for statement in parse("__init__"):
        if isinstance(statement, ast.ImportFrom) and statement.module:
            names = {alias.name for alias in statement.names}
            yield from (node for node in parse(statement.module) if getattr(node, "name", None) in names)


def parameters(where, arguments, required) -> Iterator[str]:
    yield f"{where}:"
    positional = [one for one in arguments.posonlyargs + arguments.args if one.arg != "self"]
    defaults = [None] * (len(positional) - len(arguments.defaults)) + arguments.defaults + arguments.kw_defaults
    for index, parameter in enumerate(positional + arguments.kwonlyargs):
        if required:
            if defaults[index] is None:
                yield f"{where}: {parameter.arg}"
            continue
        if parameter not in arguments.posonlyargs:
            yield f"{where}: keyword {parameter.arg}"
        if parameter in positional:
            yield f"{where}: argument {index + 1} is {parameter.arg}"
        if defaults[index] is not None:
            yield f"{where}: {parameter.arg} is {ast.unparse(defaults[index])} by default"


def attributes(definition) -> Iterator[str]:
    for node in ast.walk(definition):
        if isinstance(node, ast.Attribute) and isinstance(node.ctx, ast.Store) and ast.unparse(node.value) == "self":
            yield node.attr
        elif isinstance(node, ast.FunctionDef) and is_property(node):
            yield node.name


def is_property(method):
    return any(ast.unparse(decorator).lower().endswith("property") for decorator in method.decorator_list)


def methods(definition) -> Iterator[ast.FunctionDef]:
    for node in definition.body:
        if isinstance(node, ast.FunctionDef) and not is_property(node):
            if not node.name.startswith("_") or (node.name == "__init__" and definition.name in CONSTRUCTED):
                yield node


def lines(required) -> Iterator[str]:
    for definition in exported():
        name = f"scheduler.{definition.name}"
        if isinstance(definition, ast.FunctionDef):
            yield from parameters(name, definition.args, required)
            continue
        if not required:
            yield name
            yield from (f"{name}.{one}" for one in attributes(definition) if not one.startswith("_"))
        for method in methods(definition):
            yield from parameters(f"{name}.{method.name}", method.args, required)
