// Light and dark colours. A change dispatches "themechange" on the window.

const KEY = 'surestate.theme';
const PALETTE = [
  '#3b82f6', '#f59e0b', '#10a779', '#e0569b', '#8b5cf6', '#22bcd4', '#e5532d', '#8fb81e', '#a8703c', '#f2a0a0',
];
const tenants = new Map();

export const themeColour = (name) => getComputedStyle(document.documentElement).getPropertyValue(`--${name}`).trim();

/** Assigns palette colours in the order of first use. @param {Map<string, string>} assigned */
export function categoryColour(assigned, key) {
  if (!assigned.has(key)) assigned.set(key, PALETTE[assigned.size % PALETTE.length]);
  return assigned.get(key);
}

export const tenantColour = (tenant) => categoryColour(tenants, tenant);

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
