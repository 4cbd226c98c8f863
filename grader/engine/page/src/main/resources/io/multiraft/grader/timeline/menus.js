// SPDX-License-Identifier: Apache-2.0
// The boxes that open below the toolbar: the help, and the kinds of messages.

const MENU_MARGIN = 12;

/** @returns {HTMLDetailsElement[]} */
const allMenus = () => [...document.querySelectorAll('details')].filter((each) => each.matches('nav > *'));

/** Closes the open menu. Returns whether there was one. */
export function closeMenu() {
  const menu = allMenus().find(({ open }) => open);
  if (!menu) return false;
  if (menu.contains(document.activeElement)) menu.querySelector('summary')?.focus();
  menu.open = false;
  return true;
}

/** Lets each menu end inside the window, and close when another one opens or the reader clicks elsewhere. */
export function connectMenus() {
  for (const menu of allMenus()) {
    const box = /** @type {HTMLElement} */ (menu.lastElementChild);
    menu.addEventListener('toggle', () => {
      if (!menu.open) return;
      allMenus().forEach((other) => (other.open = other === menu));
      box.style.maxHeight = `calc(100vh - ${box.getBoundingClientRect().top + MENU_MARGIN}px)`;
    });
    document.addEventListener('pointerdown', ({ target }) => {
      if (target instanceof Node && !menu.contains(target)) menu.open = false;
    });
  }
}
