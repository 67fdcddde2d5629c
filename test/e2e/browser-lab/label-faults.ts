/** Finds the labels of the picture or the diagram that are cut, too small, or overlap something. It runs in the browser. */
export function labelFaults() {
  const picture = document.querySelector('.picture, .space-time .rows')
  const frame = picture.getBoundingClientRect()
  const walker = document.createTreeWalker(picture, NodeFilter.SHOW_TEXT)
  const labels = []
  while (walker.nextNode()) {
    const { data: text, parentElement: element } = walker.currentNode
    if (
      text.trim() === '' ||
      element.closest('title, .motion, .tools, .spot > i') ||
      !element.checkVisibility({ visibilityProperty: true })
    )
      continue
    const range = document.createRange()
    range.selectNode(walker.currentNode)
    const scale = element.getScreenCTM ? Math.hypot(element.getScreenCTM().a, element.getScreenCTM().b) : 1
    const px = Number.parseFloat(getComputedStyle(element).fontSize) * scale
    // A line's box is higher than its letters, so neighbouring lines may share some of it.
    for (const { left, right, top, bottom } of range.getClientRects())
      labels.push({ text, element, px, left, right, top: (top + bottom) / 2 - 0.4 * px, bottom: (top + bottom) / 2 + 0.4 * px })
  }
  // The part of a label that its cell replaces with an ellipsis is reported as cut, and covers nothing.
  const visibleRight = ({ element, right }) =>
    getComputedStyle(element).textOverflow === 'ellipsis' ? Math.min(right, element.getBoundingClientRect().right) : right
  const overlap = (a, b) => a.top < b.bottom && b.top < a.bottom && a.left < visibleRight(b) - 1 && b.left < visibleRight(a) - 1
  const isInside = (a, b) => a.left >= b.left - 1 && a.right <= b.right + 1 && a.top >= b.top - 1 && a.bottom <= b.bottom + 1
  const bodies = [...picture.querySelectorAll('.cluster .body')]
  const coversBody = (label, body) => {
    const { left, right, top, bottom, width } = body.getBoundingClientRect()
    const [x, y] = [(left + right) / 2, (top + bottom) / 2]
    const distance = Math.hypot(Math.max(label.left - x, 0, x - label.right), Math.max(label.top - y, 0, y - label.bottom))
    return !body.parentElement.contains(label.element) && distance < Math.min(width, bottom - top) / 2
  }
  const faults = labels.flatMap((label, at) => {
    const { text, element, px } = label
    const box = element.closest('.entry, .data-box, .cluster')?.getBoundingClientRect() ?? frame
    const isValue = element.closest('.caption, .entry, .item, .version') !== null
    return [
      ...(text.endsWith('…') || !isInside(label, box) ? [`cut: ${text}`] : []),
      ...(isValue && px < 10.95 ? [`${px.toFixed(1)} px: ${text}`] : []),
      ...labels
        .slice(at + 1)
        .flatMap((other) => (other.element !== element && overlap(label, other) ? `overlap: ${text} and ${other.text}` : [])),
      ...(bodies.some((body) => coversBody(label, body)) ? [`on a process: ${text}`] : []),
    ]
  })
  return { faults, count: labels.length }
}
