// What the label and the frame of each block on the fabric say.
import { isDown } from './node-health.js';

/** @typedef {{texts: string[], due: boolean, down: boolean}} Label the first of its texts that fits is drawn */

/** Returns what all names begin with, up to a separator, such as `nvl-gb200-`. */
function sharedPrefix([first = '', ...others]) {
  let prefix = first;
  for (const name of others) while (!name.startsWith(prefix)) prefix = prefix.slice(0, -1);
  return others.length ? prefix.replace(/[^-=/._]*$/, '') : '';
}

/** @param {import('./fabric-layout.js').Block[]} blocks @param {import('./topology.js').Topology} topology @returns {Label[]} */
export function labelBlocks(blocks, topology) {
  const prefix = sharedPrefix(blocks.filter(({ path }) => path).map(({ path }) => topology.nameOf(path)));
  return blocks.map(({ path, nodes }) => {
    const name = path ? topology.nameOf(path) : 'No domain';
    const short = path && prefix ? `…${name.slice(prefix.length)}` : name;
    const due = Boolean(topology.domain(path)?.due);
    return {
      texts: [...(due ? [`${name} · due for service`, `${name} · due`] : []), name, short],
      due,
      down: nodes.some((node) => isDown(node.status)),
    };
  });
}
