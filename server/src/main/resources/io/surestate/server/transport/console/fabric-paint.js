// Draws one frame. Cells go straight into a pixel buffer, which avoids 80,000 canvas calls.
import { themeColour } from './theme.js';

/** @typedef {{colours: string[], labels: import('./fabric-labels.js').Label[]}} Look it has a colour for each cell, and a label for each block */

/** Pixels per device from which a detail is drawn. */
const MIN_SCALE = { gaps: 4, ordinals: 24 };
const LABEL_PIXELS_MIN = 10;
const LABEL_INDENT_PIXELS = 3;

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
 * @param {Look} look
 * @param {import('./fabric-layout.js').Cell} [selected]
 */
export function paint(canvas, camera, layout, { colours, labels }, selected) {
  const width = Math.round(canvas.clientWidth * devicePixelRatio);
  const height = Math.round(canvas.clientHeight * devicePixelRatio);
  if (!width || !height) return;
  if (canvas.width !== width || canvas.height !== height) Object.assign(canvas, { width, height });
  if (image.width !== width || image.height !== height) image = new ImageData(width, height);
  fillImage(camera, layout, colours);
  const context = canvas.getContext('2d', { alpha: false });
  context.putImageData(image, 0, 0);
  context.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, 0, 0);
  drawBlocks(context, camera, layout, labels);
  drawNames(context, camera, layout, colours);
  if (selected) {
    const { x, y, scale } = camera;
    // Two tones, so that the outline shows on every colour.
    for (const [colour, lineWidth] of [['panel', 7], ['text', 3]]) {
      Object.assign(context, { strokeStyle: themeColour(colour), lineWidth });
      context.strokeRect(x + selected.x * scale - 3, y + selected.y * scale - 3, selected.width * scale + 5, selected.height * scale + 5);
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

function isInView({ clientWidth, clientHeight }, { x, y, scale }, box) {
  return x + (box.x + box.width) * scale > 0 && x + box.x * scale < clientWidth
    && y + (box.y + box.height) * scale > 0 && y + box.y * scale < clientHeight;
}

function drawBlocks(context, camera, { blocks, blockLabel }, labels) {
  const band = blockLabel * camera.scale;
  const [text, bad, due] = ['text', 'bad', 'due'].map(themeColour);
  Object.assign(context, { textBaseline: 'middle', textAlign: 'left', strokeStyle: bad, lineWidth: 2 });
  context.font = `${Math.min(13, Math.round(0.75 * band))}px system-ui`;
  blocks.forEach((block, i) => {
    if (!isInView(context.canvas, camera, block)) return;
    const [left, top] = [camera.x + block.x * camera.scale, camera.y + block.y * camera.scale].map(Math.round);
    const [width, height] = [block.width, block.height].map((side) => Math.round(side * camera.scale));
    const label = labels[i];
    context.fillStyle = due;
    if (label.due) context.fillRect(left, top, width, band);
    if (label.down) context.strokeRect(left - 1, top - 1, width + 1, height + 1);
    if (band < LABEL_PIXELS_MIN) return;
    const room = width - 2 * LABEL_INDENT_PIXELS;
    const fitting = label.texts.find((each) => context.measureText(each).width <= room) ?? label.texts.at(-1);
    context.fillStyle = label.due ? contrasting(due) : label.down ? bad : text;
    context.fillText(fitting, left + LABEL_INDENT_PIXELS, top + 0.55 * band, room);
  });
}

function drawNames(context, camera, { tiles, cells, tileLabel }, colours) {
  const { x, y, scale } = camera;
  const inView = (box) => isInView(context.canvas, camera, box);
  const write = (text, box, dx, dy) => context.fillText(text, x + (box.x + dx) * scale, y + (box.y + dy) * scale, box.width * scale);

  if (tileLabel * scale >= LABEL_PIXELS_MIN) {
    context.font = `${Math.min(12, 0.85 * tileLabel * scale)}px system-ui`;
    context.fillStyle = themeColour('muted');
    tiles.filter(inView).forEach((tile) => write(tile.name, tile, 0, -0.42 * tileLabel));
  }
  if (scale < MIN_SCALE.ordinals) return;
  Object.assign(context, { font: '12px system-ui', textAlign: 'center' });
  cells.forEach((cell, i) => {
    if (!inView(cell)) return;
    context.fillStyle = contrasting(colours[i]);
    write(cell.node.devices[cell.device]?.ordinal ?? 'CPU', cell, cell.width / 2, cell.height / 2);
  });
}
