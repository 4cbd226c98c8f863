// SPDX-License-Identifier: Apache-2.0
// Creates elements. Text always becomes a text node, so that nothing that the code under test has printed is run.

const SVG = 'http://www.w3.org/2000/svg';

/** Characters that are invisible or change the direction of the text after them. */
const UNPRINTABLE = /[\p{Cc}\p{Cf}\p{Cs}]/gu;

function printable(child) {
  return typeof child === 'string' ? child.replace(UNPRINTABLE, '\ufffd') : child;
}

function fill(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (name.startsWith('on')) element.addEventListener(name.slice(2), value);
    else if (value !== undefined && value !== false) element.setAttribute(name, value);
  }
  element.append(...children.flat().filter((child) => child !== undefined && child !== null && child !== '').map(printable));
  return element;
}

export function html(name, attributes = {}, ...children) {
  return fill(document.createElement(name), attributes, children);
}

export function svg(name, attributes = {}, ...children) {
  return fill(document.createElementNS(SVG, name), attributes, children);
}
