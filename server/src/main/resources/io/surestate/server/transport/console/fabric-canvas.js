import { h } from './dom.js';
import { layOut, neighbour, SCALE_MAX } from './fabric-layout.js';
import { paint } from './fabric-paint.js';

const MARGIN = 8;
const DRAG_THRESHOLD = 4;
const PAN_STEP = 120;
const ARROWS = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1] };
export const ZOOM_STEP = 1.5;

/** The fabric's zoom, position and selection, by pointer and keyboard. */
export class FabricCanvas {
  element = h('canvas', {
    tabIndex: 0,
    role: 'application',
    ariaLabel: 'Fabric. Arrow keys select a device, Enter opens its history, plus and minus zoom.',
  });
  layout = layOut([], { width: 1, height: 1 });
  /** @type {import('./fabric-layout.js').Cell | undefined} */
  selected;
  #look = { colours: [], labels: [] };
  #camera = { x: 0, y: 0, scale: 1 };
  /** Gives the box to keep in view, until the user moves the camera. */
  #target = null;
  #frame = null;
  #listeners;

  /** @param {{onSelect: () => void, onOpen: () => void, onOpenDomain: (path: string) => void, onResize: () => void}} listeners */
  constructor(signal, listeners) {
    this.#listeners = listeners;
    const observer = new ResizeObserver(listeners.onResize);
    observer.observe(this.element);
    signal.addEventListener('abort', () => observer.disconnect());
    this.element.onkeydown = (event) => this.#onKey(event);
    this.#bindPointer();
    this.fit();
  }

  /** This is the room for the whole fabric, in CSS pixels. */
  get viewport() {
    return { width: Math.max(1, this.element.clientWidth - 2 * MARGIN), height: Math.max(1, this.element.clientHeight - 2 * MARGIN) };
  }

  /** @param {import('./fabric-paint.js').Look} look */
  show(layout, look) {
    if (layout !== this.layout && this.selected) {
      const { node, device } = this.selected;
      this.selected = layout.cells.find((cell) => cell.node.name === node.name && cell.device === device);
    }
    this.layout = layout;
    this.#look = look;
    this.#redraw();
  }

  select(cell) {
    this.selected = cell;
    this.#listeners.onSelect();
    this.#redraw();
  }

  /** @param {() => import('./fabric-layout.js').Box | undefined} target without a box, the whole fabric */
  fit(target = () => undefined) {
    this.#target = target;
    this.#redraw();
  }

  /** Zooms around a point: by default the selection or the centre. */
  zoom(factor, [x, y] = this.#anchor()) {
    const camera = this.#camera;
    const scale = Math.min(SCALE_MAX, Math.max(this.#scaleFor(this.layout) / 2, camera.scale * factor));
    const growth = scale / camera.scale - 1;
    camera.scale = scale;
    this.#pan((camera.x - x) * growth, (camera.y - y) * growth);
  }

  #anchor() {
    const { x, y, scale } = this.#camera;
    return this.selected
      ? [x + (this.selected.x + 0.5) * scale, y + (this.selected.y + 0.5) * scale]
      : [this.element.clientWidth / 2, this.element.clientHeight / 2];
  }

  #scaleFor({ width, height }) {
    return Math.min(SCALE_MAX, this.viewport.width / width, this.viewport.height / height);
  }

  #pan(dx, dy) {
    this.#target = null;
    this.#camera.x += dx;
    this.#camera.y += dy;
    this.#redraw();
  }

  #redraw() {
    this.#frame ??= requestAnimationFrame(() => {
      this.#frame = null;
      if (this.#target) this.#centre(this.#target());
      paint(this.element, this.#camera, this.layout, this.#look, this.selected);
    });
  }

  #centre(target) {
    const box = target ?? { ...this.layout, x: 0, y: 0 };
    const surroundings = target ? 6 : 0;
    const scale = this.#scaleFor({ width: box.width + surroundings, height: box.height + surroundings });
    this.#camera = {
      x: this.element.clientWidth / 2 - (box.x + box.width / 2) * scale,
      y: this.element.clientHeight / 2 - (box.y + box.height / 2) * scale,
      scale,
    };
  }

  #onKey(event) {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const arrow = ARROWS[event.key];
    if (arrow && event.shiftKey) this.#pan(-arrow[0] * PAN_STEP, -arrow[1] * PAN_STEP);
    else if (arrow) this.#moveSelection(arrow);
    else if (event.key === '+' || event.key === '=') this.zoom(ZOOM_STEP);
    else if (event.key === '-') this.zoom(1 / ZOOM_STEP);
    else if (event.key === '0') this.fit();
    else if (event.key === 'Escape') this.select(undefined);
    else if (event.key === 'Enter' && this.selected) this.#listeners.onOpen();
    else return;
    event.preventDefault();
  }

  #moveSelection(direction) {
    const { cells } = this.layout;
    const { x, y, scale } = this.#camera;
    this.select(this.selected
      ? neighbour(cells, this.selected, ...direction)
      : (cells.find((cell) => x + cell.x * scale >= 0 && y + cell.y * scale >= 0) ?? cells[0]));
    const [left, top] = this.#anchor();
    const intoView = (position, size) => Math.min(size - scale, Math.max(scale, position)) - position;
    this.#pan(intoView(left, this.element.clientWidth), intoView(top, this.element.clientHeight));
  }

  /** Finds the box under the pointer. With a height, only so much of each box's top counts. */
  #boxAt({ offsetX, offsetY }, boxes, height) {
    const x = (offsetX - this.#camera.x) / this.#camera.scale;
    const y = (offsetY - this.#camera.y) / this.#camera.scale;
    return boxes.find((box) => x >= box.x && x < box.x + box.width && y >= box.y && y < box.y + (height ?? box.height));
  }

  #domainLabelAt(event) {
    return this.#boxAt(event, this.layout.blocks, this.layout.blockLabel)?.path;
  }

  #onClick(event) {
    const path = this.#domainLabelAt(event);
    if (path) this.#listeners.onOpenDomain(path);
    else this.select(this.#boxAt(event, this.layout.cells));
  }

  #bindPointer() {
    const canvas = this.element;
    let last;
    let dragged = false;
    canvas.onpointerdown = (event) => {
      canvas.setPointerCapture(event.pointerId);
      [last, dragged] = [event, false];
    };
    canvas.onpointermove = (event) => {
      canvas.style.cursor = this.#domainLabelAt(event) ? 'pointer' : '';
      if (!canvas.hasPointerCapture(event.pointerId)) return;
      const [dx, dy] = [event.clientX - last.clientX, event.clientY - last.clientY];
      dragged ||= Math.hypot(dx, dy) > DRAG_THRESHOLD;
      if (!dragged) return;
      this.#pan(dx, dy);
      last = event;
    };
    canvas.onclick = (event) => dragged || this.#onClick(event);
    canvas.addEventListener('wheel', (event) => {
      event.preventDefault();
      this.zoom(ZOOM_STEP ** (-event.deltaY / 150), [event.offsetX, event.offsetY]);
    }, { passive: false });
  }
}
