// Positions on the fabric, in units of about one device: a block for each topology domain, a tile for each node.
import { naturalOrder } from './format.js';

/**
 * @typedef {{x: number, y: number, width: number, height: number}} Box
 * @typedef {Box & {node: import('./store.js').FabricNode, device?: number}} Cell
 *     a device, by its position in node.devices, or a whole node without devices
 * @typedef {Box & {name: string, first: number}} Tile first is the index of its first cell
 * @typedef {Box & {path: string, nodes: import('./store.js').FabricNode[]}} Block
 * @typedef {{blocks: Block[], tiles: Tile[], cells: Cell[], width: number, height: number, blockLabel: number, tileLabel: number}} Layout
 *     the last two are the heights of the labels
 */

export const SCALE_MAX = 44;
/** The layout is the first of these that fills the viewport at `scaleMin` pixels for a device or more. */
const STYLES = [
  { scaleMin: 15, gap: 0.5, tileLabel: 0.7, labelPixels: 20, widthPixels: 90, stretchMax: 1 },
  { scaleMin: 4, gap: 0.3, tileLabel: 0.3, labelPixels: 14, widthPixels: 100, stretchMax: 1.5 },
  { scaleMin: 1.5, gap: 0.3, tileLabel: 0.3, labelPixels: 13, widthPixels: 52, stretchMax: 1.8 },
  { scaleMin: 0, gap: 0.3, tileLabel: 0.3, labelPixels: 0, widthPixels: 0, stretchMax: 1.8 },
];
/** These are the ratios of a block's columns of nodes to its rows that are tried. */
const SHAPES = [1, 2, 0.5, 4, 0.25, 0.12];
const LABEL_MIN = 1.2;
const BLOCK_GAP_PIXELS = 4;
const SEARCH_STEPS = 14;

/** The blocks of one outer domain stay together, in the order of their names. */
function groupsOf(nodes, nameOf) {
  const key = (path) => `${path.slice(0, path.lastIndexOf('/') + 1)}${nameOf(path)}`;
  return [...Map.groupBy(nodes, (node) => node.domain)]
    .sort(([a], [b]) => !a - !b || naturalOrder(key(a), key(b)))
    .map(([path, own]) => {
      const devices = own.reduce((most, node) => Math.max(most, node.devices.length), 1);
      const tileWidth = Math.max(4, Math.ceil(Math.sqrt(2 * devices)));
      return { path, nodes: own.sort((a, b) => naturalOrder(a.name, b.name)), tileWidth, tileHeight: Math.ceil(devices / tileWidth) };
    });
}

/** Puts the blocks in rows that are as wide as the viewport at this scale. */
function pack(groups, style, shape, scale, viewport) {
  const blockLabel = Math.max(LABEL_MIN, style.labelPixels / scale);
  const blockGap = Math.max(style.gap, BLOCK_GAP_PIXELS / scale);
  const packing = { blocks: [], width: 1, height: 1, blockLabel, style, scale };
  let [x, y] = [0, 0];
  for (const group of groups) {
    const rows = Math.ceil(group.nodes.length / Math.max(1, Math.round(Math.sqrt(group.nodes.length * shape))));
    const columns = Math.ceil(group.nodes.length / rows);
    const width = Math.max(style.widthPixels / scale, style.gap + columns * (group.tileWidth + style.gap));
    const height = blockLabel + rows * (group.tileHeight + style.tileLabel) + style.gap;
    if (x > 0 && (x + width) * scale > viewport.width) [x, y] = [0, packing.height + blockGap];
    packing.blocks.push({ ...group, columns, x, y, width, height });
    packing.width = Math.max(packing.width, x + width);
    packing.height = Math.max(packing.height, y + height);
    x += width + blockGap;
  }
  return packing;
}

/** Finds the packing with the largest scale that fits, by bisection. */
function largestPacking(groups, style, viewport) {
  let best;
  for (const shape of SHAPES) {
    let [low, high] = [best?.scale ?? style.scaleMin, SCALE_MAX];
    for (let step = 0; step < SEARCH_STEPS; step++) {
      const scale = (low + high) / 2;
      const packing = pack(groups, style, shape, scale, viewport);
      if (packing.width * scale <= viewport.width && packing.height * scale <= viewport.height) [best, low] = [packing, scale];
      else high = scale;
    }
  }
  return best;
}

function addTiles({ tiles, cells }, block, { blockLabel, style: { gap, tileLabel } }) {
  const { tileWidth: width, tileHeight: height, columns } = block;
  block.nodes.forEach((node, i) => {
    const x = block.x + gap + (i % columns) * (width + gap);
    const y = block.y + blockLabel + tileLabel + Math.floor(i / columns) * (height + tileLabel);
    tiles.push({ x, y, width, height, name: node.name, first: cells.length });
    if (!node.devices.length) cells.push({ x, y, width, height: 1, node, device: undefined });
    for (let device = 0; device < node.devices.length; device++) {
      cells.push({ x: x + (device % width), y: y + Math.floor(device / width), width: 1, height: 1, node, device });
    }
  });
}

/** Stretches the layout over the room that its last column and row leave. */
function stretch(layout, { scale, style }, viewport) {
  const [wider, taller] = ['width', 'height'].map((side) => Math.max(1, Math.min(style.stretchMax, viewport[side] / scale / layout[side])));
  for (const box of [layout.blocks, layout.tiles, layout.cells].flat()) {
    Object.assign(box, { x: box.x * wider, y: box.y * taller, width: box.width * wider, height: box.height * taller });
  }
  const { width, height, blockLabel, tileLabel } = layout;
  return { ...layout, width: width * wider, height: height * taller, blockLabel: blockLabel * taller, tileLabel: tileLabel * taller };
}

/** @param {{width: number, height: number}} viewport in CSS pixels @param {(path: string) => string} nameOf @returns {Layout} */
export function layOut(nodes, viewport, nameOf = String) {
  const groups = groupsOf(nodes, nameOf);
  const packing = STYLES.reduce((found, style) => found ?? largestPacking(groups, style, viewport), undefined)
    ?? pack(groups, STYLES.at(-1), 1, 1, viewport);
  const { blocks, width, height, blockLabel, style } = packing;
  const layout = { blocks, tiles: [], cells: [], width, height, blockLabel, tileLabel: style.tileLabel };
  blocks.forEach((block) => addTiles(layout, block, packing));
  return stretch(layout, packing, viewport);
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
