// xterm.js writes <style> elements and style attributes, which the Content-Security-Policy forbids. The policy allows the same
// rules through the CSS object model, so this module passes them on that way.

/** Keeps a constructed style sheet equal to a <style> element that stays outside the page. */
function adopt(style, signal) {
  const sheet = new CSSStyleSheet();
  new MutationObserver(() => sheet.replaceSync(style.textContent)).observe(style, { childList: true });
  document.adoptedStyleSheets.push(sheet);
  signal.addEventListener('abort', () => {
    document.adoptedStyleSheets = document.adoptedStyleSheets.filter((other) => other !== sheet);
  });
  return style;
}

// The library makes the spans of its rows with the page's own document, whatever documentOverride says.
HTMLSpanElement.prototype.setAttribute = function setAttribute(name, value) {
  if (name === 'style') this.style.cssText = value;
  else Element.prototype.setAttribute.call(this, name, value);
};

/** Returns a value for the option documentOverride. @param {AbortSignal} signal removes its style sheets */
export function terminalDocument(signal) {
  function appendChild(child) {
    return child instanceof HTMLStyleElement ? adopt(child, signal) : Node.prototype.appendChild.call(this, child);
  }
  return Object.assign(new Document(), {
    createElement: (tag) => Object.assign(document.createElement(tag), { appendChild }),
    createDocumentFragment: () => document.createDocumentFragment(),
  });
}
