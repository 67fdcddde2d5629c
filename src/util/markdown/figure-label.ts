/** The text that stands for an image where the image cannot be shown. */
export function figureLabel(alt: string): string {
  return alt.trim() === '' ? '[Figure]' : `[Figure: ${alt}]`
}
