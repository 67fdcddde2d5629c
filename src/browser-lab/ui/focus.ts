/** In a frame, the keys belong to the slides or the course page around it, until the user has clicked into the frame. */
export function mayTakeFocus(): boolean {
  return window.top === window.self || document.hasFocus()
}
