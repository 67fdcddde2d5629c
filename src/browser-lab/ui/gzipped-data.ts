/** Reads the data that `pack/page-html.ts` has put into an element, and removes the element. */
export function unpack(id: string): Response {
  const element = document.getElementById(id)
  const binary = atob(element?.textContent ?? '')
  element?.remove()
  const bytes = new Uint8Array(binary.length)
  for (let at = 0; at < binary.length; at++) bytes[at] = binary.charCodeAt(at)
  return new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip')))
}
