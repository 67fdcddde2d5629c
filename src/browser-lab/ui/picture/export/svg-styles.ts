/** Makes SVG elements whose look is all in their attributes. */

const TEXT_PROPERTIES = ['font-size', 'font-weight', 'font-style', 'text-anchor']
const STROKE_PROPERTIES = ['stroke-width', 'stroke-opacity', 'stroke-dasharray', 'stroke-linecap', 'stroke-linejoin']

export function createSvg(tag: string, attributes: Readonly<Record<string, string | number>>): SVGElement {
  const element = document.createElementNS('http://www.w3.org/2000/svg', tag)
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, String(value))
  return element
}

/** Some programs ignore `dominant-baseline`, so `dy` centres a text. */
export function styledLike(element: SVGElement, style: CSSStyleDeclaration): SVGElement {
  const isText = element.tagName === 'text'
  for (const name of isText ? TEXT_PROPERTIES : STROKE_PROPERTIES) element.setAttribute(name, style.getPropertyValue(name))
  element.setAttribute('fill', plainColour(style.fill))
  if (isText) {
    element.setAttribute('font-family', style.fontFamily)
    element.setAttribute('dy', String(0.35 * Number.parseFloat(style.fontSize)))
  } else element.setAttribute('stroke', plainColour(style.stroke))
  return element
}

/** A halo is a stroked copy behind the text, since some programs ignore `paint-order` and would paint it over the letters. */
export function withHalo(text: SVGElement, style: CSSStyleDeclaration): SVGElement[] {
  if (!style.paintOrder.startsWith('stroke') || style.stroke === 'none') return [text]
  const halo = text.cloneNode(true) as SVGElement
  for (const name of STROKE_PROPERTIES) halo.setAttribute(name, style.getPropertyValue(name))
  for (const name of ['fill', 'stroke']) halo.setAttribute(name, plainColour(style.stroke))
  return [halo, text]
}

/** A mixed colour is computed as `color(srgb …)`, which only browsers know. */
export function plainColour(colour: string): string {
  const channels = /^color\(srgb ([\d.]+) ([\d.]+) ([\d.]+)/.exec(colour)?.slice(1)
  if (channels !== undefined) return `rgb(${channels.map((channel) => Math.round(255 * Number(channel))).join(', ')})`
  return colour === 'rgba(0, 0, 0, 0)' ? 'none' : colour
}
