/**
 * Saves the shown picture as an SVG file of plain shapes and text. Programs for slides know neither style sheets nor embedded HTML, so each
 * element gets its computed style and its place, and the panel's boxes become rectangles.
 */
import { saveFile } from '../../save-file.ts'
import { createSvg, plainColour, styledLike, withHalo } from './svg-styles.ts'

/** The controls, and the shapes that only take clicks. */
const LEFT_OUT = '.tools, .arrowheads, .answers, .popover, .hit, title'
const SHAPE_ATTRIBUTES = ['d', 'x', 'y', 'cx', 'cy', 'r', 'rx', 'width', 'height']
const SIDES = ['top', 'right', 'bottom', 'left'] as const

/** SVG has no `z-index`, and paints in the order of the file. */
interface Layer {
  readonly zIndex: number
  readonly shapes: readonly SVGElement[]
}

export function savePicture(within: ParentNode | null): void {
  const picture = within?.querySelector('.picture, .space-time')
  if (!picture) return
  // With this class, a diagram has its full height and no controls.
  const diagram = picture.querySelector('.diagram')
  const top = diagram?.scrollTop ?? 0
  picture.classList.add('whole')
  const svg = svgOf(picture)
  picture.classList.remove('whole')
  diagram?.scrollTo({ top })
  saveFile('splitbrain.svg', 'image/svg+xml', svg)
}

function svgOf(picture: Element): string {
  const { x, y, width, height } = picture.getBoundingClientRect()
  const svg = createSvg('svg', { width, height, viewBox: `${x} ${y} ${width} ${height}` })
  const layers = layersOf(picture, 1).sort((a, b) => a.zIndex - b.zIndex)
  svg.append(...layers.flatMap(({ shapes }) => shapes))
  return new XMLSerializer().serializeToString(svg)
}

/** An element without a `z-index` of its own has that of its parent. */
function layersOf(element: Element, outerOpacity: number, outerZIndex = 0): Layer[] {
  const style = getComputedStyle(element)
  if (element.matches(LEFT_OUT) || style.display === 'none' || style.visibility === 'hidden') return []
  const opacity = outerOpacity * Number(style.opacity)
  const zIndex = style.zIndex === 'auto' ? outerZIndex : Number(style.zIndex)
  const own = (shapes: readonly SVGElement[]): Layer[] => [{ zIndex, shapes }]
  if (element instanceof SVGLineElement) return own(shapesOfArrow(element, style, opacity))
  if (element instanceof SVGGeometryElement) return own([copyOfShape(element, style, opacity)])
  if (element instanceof SVGTextElement) return own(withHalo(copyOfShape(element, style, opacity), style))
  const inner = [...element.childNodes].flatMap((child) => {
    if (child instanceof Element) return layersOf(child, opacity, zIndex)
    return child instanceof Text ? own(linesOf(child, style)) : []
  })
  if (element instanceof SVGElement) return inner
  return [...own([...boxOf(element.getBoundingClientRect(), style), ...connectorOf(element)]), ...inner]
}

function copyOfShape(shape: SVGGraphicsElement, style: CSSStyleDeclaration, opacity: number): SVGElement {
  const { a, b, c, d, e, f } = shape.getScreenCTM() ?? new DOMMatrix()
  const own = SHAPE_ATTRIBUTES.flatMap((name) => (shape.hasAttribute(name) ? [[name, shape.getAttribute(name)]] : []))
  const copy = createSvg(shape.tagName, { ...Object.fromEntries(own), transform: `matrix(${[a, b, c, d, e, f].join(' ')})`, opacity })
  if (shape instanceof SVGTextElement) copy.textContent = shape.textContent
  return styledLike(copy, style)
}

/** A line's ends may be percentages, and its head is a marker, which some programs ignore. */
function shapesOfArrow(line: SVGLineElement, style: CSSStyleDeclaration, opacity: number): SVGElement[] {
  const matrix = line.getScreenCTM() ?? new DOMMatrix()
  const start = new DOMPoint(line.x1.baseVal.value, line.y1.baseVal.value).matrixTransform(matrix)
  const end = new DOMPoint(line.x2.baseVal.value, line.y2.baseVal.value).matrixTransform(matrix)
  const shaft = styledLike(createSvg('path', { d: `M${start.x} ${start.y}L${end.x} ${end.y}`, opacity }), style)
  const head = document.getElementById(/#([\w-]+)/.exec(style.markerEnd)?.[1] ?? '')?.firstElementChild
  if (!head) return [shaft]
  const transform = `translate(${end.x} ${end.y}) rotate(${(Math.atan2(end.y - start.y, end.x - start.x) * 180) / Math.PI})`
  return [shaft, styledLike(createSvg('path', { d: head.getAttribute('d') ?? '', transform, opacity }), getComputedStyle(head))]
}

/** Returns an HTML box's background and borders. */
function boxOf({ x, y, width, height }: DOMRect, style: CSSStyleDeclaration): SVGElement[] {
  const strokeOf = (side: (typeof SIDES)[number]): Record<string, string | number> => ({
    stroke: plainColour(style.getPropertyValue(`border-${side}-color`)),
    'stroke-width': Number.parseFloat(style.getPropertyValue(`border-${side}-width`)),
    ...(style.getPropertyValue(`border-${side}-style`) === 'dashed' && { 'stroke-dasharray': '4 3' }),
  })
  const bordered = SIDES.filter((side) => strokeOf(side)['stroke-width'] !== 0)
  const fill = plainColour(style.backgroundColor)
  const rect = { x, y, width, height, fill, rx: Math.min(height / 2, Number.parseFloat(style.borderTopLeftRadius)) }
  if (bordered.length === SIDES.length) return [createSvg('rect', { ...rect, ...strokeOf('top') })]
  const edges = {
    top: `${x} ${y}h${width}`,
    right: `${x + width} ${y}v${height}`,
    bottom: `${x} ${y + height}h${width}`,
    left: `${x} ${y}v${height}`,
  }
  const borders = bordered.map((side) => createSvg('path', { d: `M${edges[side]}`, ...strokeOf(side) }))
  return fill === 'none' ? borders : [createSvg('rect', rect), ...borders]
}

/** The edges of a tree are the borders of positioned pseudo-elements. */
function connectorOf(element: Element): SVGElement[] {
  const style = getComputedStyle(element, '::before')
  if (style.content === 'none' || style.position !== 'absolute' || style.display === 'none') return []
  const { x, y } = element.getBoundingClientRect()
  const [left = 0, top = 0, width, height] = [style.left, style.top, style.width, style.height].map(Number.parseFloat)
  return boxOf(new DOMRect(x + left, y + top, width, height), style)
}

/** Returns a `text` for each line into which the browser has broken an HTML text. */
function linesOf(node: Text, style: CSSStyleDeclaration): SVGElement[] {
  const lines: { readonly x: number; readonly y: number; text: string }[] = []
  const range = document.createRange()
  for (const { 0: character, index } of node.data.matchAll(/./gu)) {
    range.setStart(node, index)
    range.setEnd(node, index + character.length)
    const { x, y, height } = range.getBoundingClientRect()
    const line = lines.at(-1)
    if (line?.y === y + height / 2) line.text += character
    else if (character.trim() !== '') lines.push({ x, y: y + height / 2, text: character })
  }
  return lines.map(({ x, y, text }) => {
    const line = styledLike(createSvg('text', { x, y }), style)
    line.setAttribute('fill', plainColour(style.color))
    return Object.assign(line, { textContent: text })
  })
}
