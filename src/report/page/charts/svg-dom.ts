/** The minimal DOM that Observable Plot needs to build an SVG outside a browser. A full DOM package would be as large as Plot itself. */
import { type Html, Html as HtmlValue, html } from '../html.ts'

class SvgElement {
  readonly ownerDocument: SvgDocument
  readonly namespaceURI = 'http://www.w3.org/2000/svg'
  readonly name: string
  parentNode: SvgElement | null = null
  readonly #attributes = new Map<string, string>()
  #children: (SvgElement | string)[] = []

  constructor(document: SvgDocument, name: string) {
    this.ownerDocument = document
    this.name = name
  }

  setAttribute(name: string, value: unknown): void {
    // Plot names each group after its kind of mark, such as "rect". ARIA allows no name on an element without a role.
    if (name === 'aria-label' && this.name === 'g') return
    this.#attributes.set(name, String(value))
  }

  setAttributeNS(_space: string, name: string, value: unknown): void {
    this.setAttribute(name, value)
  }

  removeAttribute(name: string): void {
    this.#attributes.delete(name)
  }

  appendChild<T extends SvgElement>(child: T): T {
    return this.insertBefore(child, null)
  }

  insertBefore<T extends SvgElement>(child: T, before: SvgElement | null): T {
    const at = before === null ? -1 : this.#children.indexOf(before)
    child.parentNode = this
    this.#children.splice(at < 0 ? this.#children.length : at, 0, child)
    return child
  }

  set textContent(text: string) {
    this.#children = [String(text)]
  }

  toHtml(): Html {
    const attributes = [...this.#attributes].map(([name, value]) => html` ${new HtmlValue(name)}="${value}"`)
    const inside = this.#children.map((child) => (typeof child === 'string' ? child : child.toHtml()))
    const name = new HtmlValue(this.name)
    // Drop Plot's own style element, whose rules would apply to the whole page.
    return this.name === 'style' ? html`` : html`<${name}${attributes}>${inside}</${name}>`
  }
}

export class SvgDocument {
  readonly documentElement: SvgElement = new SvgElement(this, 'html')

  createElementNS(_space: string, name: string): SvgElement {
    return new SvgElement(this, name)
  }
}

export function svgToHtml(element: unknown): Html {
  if (!(element instanceof SvgElement)) throw new Error('the plot was drawn into another document')
  element.setAttribute('role', 'img')
  return element.toHtml()
}
