// Draws one frame. Cells go straight into a pixel buffer, which avoids 80,000 canvas calls.
import { BLOCK_LABEL, PADDING, TILE_LABEL } from './fabric-layout.js';
import { themeColour } from './theme.js';

/** Pixels per device from which a detail is drawn. */
const MIN_SCALE = { gaps: 4, blockLabels: 7, tileLabels: 15, ordinals: 24 };

const pixelValues = new Map();
let image = new ImageData(1, 1);

function pixelValue(colour) {
  let value = pixelValues.get(colour);
  if (value === undefined) {
    const rgb = parseInt(colour.slice(1), 16);
    value = new Int32Array(Uint8Array.of(rgb >> 16, rgb >> 8, rgb, 255).buffer)[0];
    pixelValues.set(colour, value);
  }
  return value;
}

function contrasting(colour) {
  const rgb = parseInt(colour.slice(1), 16);
  return 0.3 * (rgb >> 16) + 0.6 * ((rgb >> 8) & 255) + 0.1 * (rgb & 255) > 130 ? '#1a2230' : '#ffffff';
}

/**
 * @param {HTMLCanvasElement} canvas
 * @param {{x: number, y: number, scale: number}} camera the layout's origin and unit, in CSS pixels
 * @param {import('./fabric-layout.js').Layout} layout
 * @param {string[]} colours of the cells
 * @param {import('./fabric-layout.js').Cell} [selected]
 */
export function paint(canvas, camera, layout, colours, selected) {
  const width = Math.round(canvas.clientWidth * devicePixelRatio);
  const height = Math.round(canvas.clientHeight * devicePixelRatio);
  if (!width || !height) return;
  if (canvas.width !== width || canvas.height !== height) Object.assign(canvas, { width, height });
  if (image.width !== width || image.height !== height) image = new ImageData(width, height);
  fillImage(camera, layout, colours);
  const context = canvas.getContext('2d', { alpha: false });
  context.putImageData(image, 0, 0);
  context.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, 0, 0);
  drawLabels(context, camera, layout, colours);
  if (selected) {
    const { x, y, scale } = camera;
    // Two tones, so that the outline shows on every colour.
    for (const [colour, lineWidth] of [['panel', 7], ['text', 3]]) {
      Object.assign(context, { strokeStyle: themeColour(colour), lineWidth });
      context.strokeRect(x + selected.x * scale - 3, y + selected.y * scale - 3, selected.width * scale + 5, scale + 5);
    }
  }
}

function fillImage(camera, { blocks, cells }, colours) {
  const { width, height } = image;
  const pixels = new Int32Array(image.data.buffer).fill(pixelValue(themeColour('panel')));
  const [x, y, scale] = [camera.x, camera.y, camera.scale].map((value) => value * devicePixelRatio);
  const gap = camera.scale < MIN_SCALE.gaps ? 0 : Math.ceil(scale / 24);
  let lastColour;
  let value;
  const fill = (box, colour) => {
    const left = Math.max(0, Math.round(x + box.x * scale));
    const right = Math.min(width, Math.round(x + (box.x + box.width) * scale) - gap);
    const top = Math.max(0, Math.round(y + box.y * scale));
    const bottom = Math.min(height, Math.round(y + (box.y + box.height) * scale) - gap);
    if (left >= right || top >= bottom) return;
    if (colour !== lastColour) value = pixelValue(colour);
    lastColour = colour;
    for (let row = top; row < bottom; row++) {
      for (let column = left; column < right; column++) pixels[row * width + column] = value;
    }
  };
  const background = themeColour('page');
  blocks.forEach((block) => fill(block, background));
  cells.forEach((cell, i) => fill(cell, colours[i]));
}

function drawLabels(context, { x, y, scale }, { blocks, tiles, cells }, colours) {
  const { clientWidth, clientHeight } = context.canvas;
  const inView = (box) => x + (box.x + box.width) * scale > 0 && x + box.x * scale < clientWidth
    && y + (box.y + box.height) * scale > 0 && y + box.y * scale < clientHeight;
  const write = (text, box, dx, dy) =>
    context.fillText(text, x + (box.x + dx) * scale, y + (box.y + dy) * scale, Math.max(1, box.width - 2 * dx) * scale);

  if (scale < MIN_SCALE.blockLabels) return;
  context.textBaseline = 'middle';
  context.textAlign = 'left';
  context.font = `600 ${Math.min(13, 1.4 * scale)}px system-ui`;
  context.fillStyle = themeColour('text');
  blocks.filter(inView).forEach((block) => write(block.name, block, PADDING, 0.65 * BLOCK_LABEL));

  if (scale < MIN_SCALE.tileLabels) return;
  context.font = `${Math.min(12, 0.6 * scale)}px system-ui`;
  context.fillStyle = themeColour('muted');
  tiles.filter(inView).forEach((tile) => write(tile.name, tile, 0, -0.42 * TILE_LABEL));

  if (scale < MIN_SCALE.ordinals) return;
  context.textAlign = 'center';
  cells.forEach((cell, i) => {
    if (!inView(cell)) return;
    context.fillStyle = contrasting(colours[i]);
    write(cell.node.devices[cell.device]?.ordinal ?? 'CPU', cell, cell.width / 2, 0.5);
  });
}
