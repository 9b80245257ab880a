import { h, note, remember, remembered, stack, update } from './dom.js';
import { count, naturalOrder } from './format.js';

/**
 * @template T
 * @typedef {object} Column
 * @property {(row: T) => import('./dom.js').Child} cell
 * @property {(row: T) => string | number | undefined} [key] orders the rows; by default, the cell's text does
 * @property {string} [className]
 */

const PAGE_ROWS = 50;

/** A column that is ordered by something other than its text. @returns {Column<any>} */
export const keyed = (key, cell) => ({ key, cell });
/** A column of numbers. @returns {Column<any>} */
export const numeric = (key, text = count) =>
  ({ key, cell: (row) => key(row) !== undefined && text(key(row)), className: 'number' });

/** Returns some of the columns, in this order. */
export const pick = (all, ...names) => Object.fromEntries(names.map((name) => [name, all[name]]));

const absent = (key) => key === undefined || key === '' || Number.isNaN(key);
const compare = (a, b) => (typeof a === 'number' && typeof b === 'number' ? a - b : naturalOrder(a, b));

/** A table that shows one page of its rows, sorted by the column whose heading was pressed. The address keeps that order. @template T */
export class Table {
  #columns;
  #empty;
  #below;
  #given = [];
  #rows = [];
  #page = 0;
  #order;
  #orderParameter;
  #body = h('tbody', {}, h('tr', { className: 'loading' }, h('td', { className: 'muted' }, 'Loading…')));
  #head = h('thead', { hidden: true });
  #range = note();
  #previous = h('button', { onclick: () => this.#turnTo(this.#page - 1) }, 'Previous');
  #next = h('button', { onclick: () => this.#turnTo(this.#page + 1) }, 'Next');
  #pager = h('div', { className: 'toolbar', hidden: true }, this.#previous, this.#next, this.#range);

  /**
   * @param {Record<string, Column<T> | Column<T>['cell']>} columns
   * @param {string} empty shown without rows
   * @param {Column<T>['cell']} [below] gives a text that has the whole width of the table, below its row
   */
  constructor(columns, empty, below) {
    this.#below = below;
    this.#empty = empty;
    this.#columns = Object.entries(columns).map(([name, given]) => {
      const column = { name, className: '', ...(typeof given === 'function' ? { cell: given } : given) };
      column.key ??= (row) => h('td', {}, column.cell(row)).textContent;
      column.heading = h('th', { scope: 'col', className: column.className },
        h('button', { onclick: () => this.#sortBy(column) }, name));
      return column;
    });
    this.#orderParameter = `sort-${this.#columns[0].name}`;
    const [, minus, name] = /^(-?)(.*)/.exec(remembered(this.#orderParameter) ?? '');
    this.#setOrder(this.#columns.find((column) => column.name === name), minus ? -1 : 1);
    this.#head.append(h('tr', {}, this.#columns.map((column) => column.heading)));
    this.element = stack(this.#pager, h('table', {}, this.#head, this.#body));
  }

  /** @param {T[]} rows */
  show(rows) {
    this.#given = rows;
    this.#rows = this.#order ? this.#sorted(rows) : rows;
    this.#turnTo(this.#page);
  }

  /** Ascending, then descending, then in the order given. */
  #sortBy(column) {
    const again = this.#order?.column === column;
    this.#setOrder(again && this.#order.sign < 0 ? undefined : column, again ? -1 : 1);
    remember({ [this.#orderParameter]: this.#order ? `${again ? '-' : ''}${column.name}` : '' });
    this.#page = 0;
    this.show(this.#given);
  }

  #setOrder(column, sign) {
    this.#order = column && { column, sign };
    for (const { heading } of this.#columns) heading.ariaSort = null;
    if (column) column.heading.ariaSort = sign > 0 ? 'ascending' : 'descending';
  }

  /** Rows without a value come last in both directions. */
  #sorted(rows) {
    const { column, sign } = this.#order;
    return rows.map((row) => ({ row, key: column.key(row) }))
      .sort((a, b) => (absent(a.key) || absent(b.key) ? absent(a.key) - absent(b.key) : sign * compare(a.key, b.key)))
      .map(({ row }) => row);
  }

  #render(row) {
    const below = this.#below?.(row);
    return [
      h('tr', {}, this.#columns.map(({ cell, className }) => h('td', { className }, cell(row)))),
      below && h('tr', { className: 'below' }, h('td', { colSpan: this.#columns.length }, below)),
    ];
  }

  #turnTo(page) {
    const last = Math.max(0, Math.ceil(this.#rows.length / PAGE_ROWS) - 1);
    this.#page = Math.min(page, last);
    const first = this.#page * PAGE_ROWS;
    const visible = this.#rows.slice(first, first + PAGE_ROWS);
    this.#head.hidden = !visible.length;
    this.#pager.hidden = last === 0;
    this.#previous.disabled = this.#page === 0;
    this.#next.disabled = this.#page === last;
    update(this.#range, `${count(first + 1)} to ${count(first + visible.length)} of ${count(this.#rows.length)}`);
    update(this.#body, visible.length
      ? visible.map((row) => this.#render(row))
      : h('tr', {}, h('td', { className: 'muted' }, this.#empty)));
  }
}
