// Text and numbers for display.

const NUMBER = new Intl.NumberFormat('en', { maximumFractionDigits: 2 });
const CONTROLS = /[\x00-\x08\x0b-\x1f\x7f-\x9f\u202a-\u202e\u2066-\u2069]/g;
/** Control sequences, control strings, other escape sequences, bell and backspace. */
const TERMINAL_CODES = /\x1b\[[0-?]*[ -/]*[@-~]|\x1b[\]PX^_][^\x07\x1b\n]*(\x07|\x1b\\)|\x1b[ -/]*[0-~]|[\x07\x08]/g;

export const count = (number = 0) => NUMBER.format(number);
export const plural = (number, noun) => `${count(number)} ${noun}${number === 1 ? '' : 's'}`;
export const sum = (items = [], amount) => items.reduce((total, item) => total + amount(item), 0);
export const naturalOrder = new Intl.Collator('en', { numeric: true }).compare;

/** "NODE_LOST" becomes "Node lost". */
export const sentence = (constant) => constant[0] + constant.slice(1).toLowerCase().replaceAll('_', ' ');

/** Replaces control characters, including those that reorder text. */
export const printable = (text) => text.replace(CONTROLS, '\ufffd');

/** Drops terminal codes. A carriage return starts a line, so that it cannot hide earlier output. */
export const plainOutput = (text) => printable(text.replace(TERMINAL_CODES, '').replace(/\r+\n?/g, '\n'));
