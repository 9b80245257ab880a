// Light and dark colours. A change dispatches "themechange" on the window.

const KEY = 'surestate.theme';
const PALETTE = [
  '#3b82f6', '#f59e0b', '#10a779', '#e0569b', '#8b5cf6', '#22bcd4', '#e5532d', '#8fb81e', '#a8703c', '#f2a0a0',
];
const PALE = ['#8fa6cc', '#8db8a8', '#b9a089', '#a99cc4', '#7f9ea8', '#bb97a8', '#a3ad85'];
export const COLOURS_MAX = PALETTE.length;
const tenants = new Map();

export const themeColour = (name) => getComputedStyle(document.documentElement).getPropertyValue(`--${name}`).trim();

/**
 * Gives each of the first keys a colour that no other key has. A key keeps its colour until a larger one needs it.
 * @param {Map<string, string>} assigned @param {string[]} ranked has the largest first
 */
export function assignColours(assigned, ranked) {
  const largest = ranked.slice(0, COLOURS_MAX);
  for (const key of largest.filter((each) => !assigned.has(each))) {
    if (assigned.size === COLOURS_MAX) assigned.delete([...assigned.keys()].find((other) => !largest.includes(other)));
    assigned.set(key, PALETTE.find((colour) => ![...assigned.values()].includes(colour)));
  }
}

/** A view calls this with its own order before it asks for the colours of tenants. */
export const colourTenants = (ranked) => assignColours(tenants, ranked);
export const tenantColour = (tenant) => tenants.get(tenant) ?? PALE[0];

/** Returns a colour that depends only on the key, so that neighbours mostly differ. */
export const paleColour = (key) => PALE[[...key].reduce((hash, letter) => (31 * hash + letter.charCodeAt(0)) % 65_521, 0) % PALE.length];

/** Follows the system's preference until the button is used. */
export function initTheme(button) {
  const system = matchMedia('(prefers-color-scheme: dark)');
  const current = () => localStorage.getItem(KEY) ?? (system.matches ? 'dark' : 'light');
  const apply = () => {
    document.documentElement.dataset.theme = current();
    button.textContent = current() === 'dark' ? 'Light theme' : 'Dark theme';
    dispatchEvent(new Event('themechange'));
  };
  button.onclick = () => {
    localStorage.setItem(KEY, document.documentElement.dataset.theme === 'dark' ? 'light' : 'dark');
    apply();
  };
  system.onchange = apply;
  apply();
}
