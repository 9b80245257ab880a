// Positions on the fabric, in units of one device: a block for each topology domain, a tile for each node.
import { naturalOrder, sum } from './format.js';

/**
 * @typedef {{x: number, y: number, width: number, height: number}} Box
 * @typedef {Box & {node: import('./store.js').FabricNode, device?: number}} Cell
 *     a device, by its position in node.devices, or a whole node without devices
 * @typedef {Box & {name: string, first: number}} Tile first is the index of its first cell
 * @typedef {{blocks: (Box & {name: string})[], tiles: Tile[], cells: Cell[], width: number, height: number}} Layout
 */

export const BLOCK_LABEL = 1.2;
export const TILE_LABEL = 0.7;
export const PADDING = 0.5;
const BLOCK_GAP = 1;
const ASPECT = 1.6;

function measureBlock([domain, nodes]) {
  const devices = nodes.reduce((most, node) => Math.max(most, node.devices.length), 1);
  const tileWidth = Math.max(4, Math.ceil(Math.sqrt(2 * devices)));
  const tileHeight = Math.ceil(devices / tileWidth);
  const columns = Math.ceil(Math.sqrt(nodes.length));
  return {
    name: domain || 'No domain',
    nodes: nodes.sort((a, b) => naturalOrder(a.name, b.name)),
    tileWidth,
    tileHeight,
    columns,
    width: PADDING + columns * (tileWidth + PADDING),
    height: BLOCK_LABEL + Math.ceil(nodes.length / columns) * (tileHeight + TILE_LABEL) + PADDING,
  };
}

function addTiles({ tiles, cells }, block) {
  const { tileWidth: width, tileHeight: height, columns } = block;
  block.nodes.forEach((node, i) => {
    const x = block.x + PADDING + (i % columns) * (width + PADDING);
    const y = block.y + BLOCK_LABEL + TILE_LABEL + Math.floor(i / columns) * (height + TILE_LABEL);
    tiles.push({ x, y, width, height, name: node.name, first: cells.length });
    if (!node.devices.length) cells.push({ x, y, width, height: 1, node, device: undefined });
    for (let device = 0; device < node.devices.length; device++) {
      cells.push({ x: x + (device % width), y: y + Math.floor(device / width), width: 1, height: 1, node, device });
    }
  });
}

/** @returns {Layout} */
export function layOut(nodes) {
  const blocks = [...Map.groupBy(nodes, (node) => node.domain)]
    .sort(([a], [b]) => !a - !b || naturalOrder(a, b))
    .map(measureBlock);
  const rowWidth = Math.sqrt(ASPECT * sum(blocks, (block) => (block.width + BLOCK_GAP) * (block.height + BLOCK_GAP)));
  const layout = { blocks, tiles: [], cells: [], width: 1, height: 1 };
  let x = 0;
  let y = 0;
  for (const block of blocks) {
    if (x > 0 && x + block.width / 2 > rowWidth) [x, y] = [0, layout.height + BLOCK_GAP];
    addTiles(layout, Object.assign(block, { x, y }));
    layout.width = Math.max(layout.width, x + block.width);
    layout.height = Math.max(layout.height, y + block.height);
    x += block.width + BLOCK_GAP;
  }
  return layout;
}

/** The nearest cell in a direction, preferring the same row or column; at the edge, the cell itself. */
export function neighbour(cells, from, dx, dy) {
  let best = from;
  let bestCost = Infinity;
  for (const cell of cells) {
    const ahead = (cell.x - from.x) * dx + (cell.y - from.y) * dy;
    const cost = ahead + 5 * Math.abs((cell.x - from.x) * dy + (cell.y - from.y) * dx);
    if (ahead > 0.5 && cost < bestCost) [best, bestCost] = [cell, cost];
  }
  return best;
}

/** The box around one or more boxes. @param {Box[]} boxes @returns {Box} */
export function bounds(boxes) {
  const max = (value) => boxes.reduce((most, box) => Math.max(most, value(box)), -Infinity);
  const x = -max((box) => -box.x);
  const y = -max((box) => -box.y);
  return { x, y, width: max((box) => box.x + box.width) - x, height: max((box) => box.y + box.height) - y };
}
