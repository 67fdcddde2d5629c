/** Creates and finds elements. Text is never parsed as markup, since it may come from a user. */

export function create<Tag extends keyof HTMLElementTagNameMap>(tag: Tag, text = '', className = ''): HTMLElementTagNameMap[Tag] {
  const element = document.createElement(tag)
  element.textContent = text
  if (className !== '') element.className = className
  return element
}

export function button(text: string, onClick: () => void): HTMLButtonElement {
  const element = create('button', text)
  element.type = 'button'
  element.addEventListener('click', onClick)
  return element
}

/** Creates a text whose changes a screen reader announces. */
export function liveText(text: string, className: string): HTMLElement {
  const element = create('span', text, className)
  element.setAttribute('aria-live', 'polite')
  return element
}

export function toolbar(...children: readonly Node[]): HTMLElement {
  const element = create('div', '', 'tools')
  element.append(...children)
  return element
}

/** Finds an element that the page always has. */
export function find<Found extends Element = HTMLElement>(parent: ParentNode, selector: string): Found {
  const element = parent.querySelector<Found>(selector)
  if (element === null) throw new Error(`the page has no ${selector}`)
  return element
}

export function findAll<Found extends Element = HTMLElement>(parent: ParentNode, selector: string): Found[] {
  return Array.from(parent.querySelectorAll<Found>(selector))
}

const BOTTOM_MARGIN_PX = 4

/** Scrolls a pane until the element shows below its header. `scrollIntoView` would move the page too. */
export function reveal(pane: HTMLElement, element: HTMLElement, headerPx: number): void {
  const top = element.getBoundingClientRect().top - pane.getBoundingClientRect().top
  const overhang = top + element.offsetHeight + BOTTOM_MARGIN_PX - pane.clientHeight
  if (top < headerPx) pane.scrollTop += top - headerPx
  else if (overhang > 0) pane.scrollTop += Math.min(overhang, top - headerPx)
}
