/** The text that stands for an image where the image cannot be shown. A data URL is left out, since it would fill the screen. */
export function figureLabel(alt: string, source = ''): string {
  const details = [alt.trim(), source.startsWith('data:') ? '' : source].filter((detail) => detail !== '')
  return details.length === 0 ? '[Figure]' : `[Figure: ${details.join(', in ')}]`
}
