"""The tree of topology domains."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from ._nodes import Node


class TopologyDomain:
    """A rack, a hall or the whole cluster. Its amounts are summed over its nodes at each read.

    level, name, path: such as rack, r7 and hall=east/rack=r7. The whole cluster has empty ones.
    levels: the levels of its path. parent: the domain around it, or None.
    nodes: those in it that take tasks, by name.
    """

    def __init__(self, parent: TopologyDomain | None = None, level: str = "", name: str = "") -> None:
        self.parent = parent
        self.level = level
        self.name = name
        self.path: str = f"{parent.path}/{level}={name}".removeprefix("/") if parent else ""
        self.levels: frozenset[str] = parent.levels | {level} if parent else frozenset()
        self.nodes: list[Node] = []
        self._children: dict[tuple[str, str], TopologyDomain] = {}

    @property
    def children(self) -> list[TopologyDomain]:
        """The domains directly inside it, in the order of their first nodes."""
        return list(self._children.values())

    @property
    def leaves(self) -> list[TopologyDomain]:
        """The innermost domains inside it, or itself if it has no children."""
        return [domain for domain in self._walk() if not domain._children]

    @property
    def cpu_milli(self) -> int:
        """What is free of all cores, in thousandths."""
        return sum(node.cpu_milli for node in self.nodes)

    @property
    def memory_bytes(self) -> int:
        """What is free of all memory."""
        return sum(max(0, node.memory_bytes) for node in self.nodes)

    @property
    def device_milli(self) -> int:
        """What is free of all devices, in thousandths."""
        return sum(node.device_milli for node in self.nodes)

    def _walk(self) -> Iterator[TopologyDomain]:
        yield self
        for child in self._children.values():
            yield from child._walk()

    def _descend(self, node: Node) -> list[TopologyDomain]:
        """Returns the domains on the node's path from this root, and creates those that are missing."""
        path = [self]
        for step in node.message.spec.domains:
            children, key = path[-1]._children, (step.level, step.name)
            if key not in children:
                children[key] = TopologyDomain(path[-1], *key)
            path.append(children[key])
        return path[1:]


def build_tree(nodes: Iterable[Node]) -> TopologyDomain:
    root = TopologyDomain()
    for node in nodes:
        for domain in root, *root._descend(node):
            domain.nodes.append(node)
    return root
