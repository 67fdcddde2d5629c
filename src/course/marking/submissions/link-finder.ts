/** Finds links to the page in plain text, Markdown, HTML and the shortcut files of browsers. */

const FRAGMENT = /(?<=#)(?:view=picture&)?(?:lesson|mode)=[^\s"<>#\p{Cc}]*/gu
/** A recorded run ends with its hash, so whatever follows belongs to the text around the link. */
const RUN = /^.*?&hash=[0-9a-f]{16}/
const UP_TO_PUNCTUATION = /^[^\])]*[\p{L}\p{N}=]/u

/** Returns each distinct fragment, without its `#`. It may be damaged. */
export function findLinks(text: string): readonly string[] {
  const plain = text.replace(/&(?:amp|#0*38|#x0*26);(?:amp;)*/gi, '&').replace(/\\(?=[&_*+#=.-])/g, '')
  const fragments = (plain.match(FRAGMENT) ?? []).map((found) => (RUN.exec(found) ?? UP_TO_PUNCTUATION.exec(found))?.[0] ?? found)
  return [...new Set(fragments)]
}

export function lessonOfLink(fragment: string): string | null {
  return new URLSearchParams(fragment).get('lesson')
}

/** Whether the link holds a recorded run, or the start of one, and does not only open a lab. */
export function hasRun(fragment: string): boolean {
  return /&(?:do|try|choose|advance|until)=/.test(fragment)
}

/** Whether the student did anything in that run, beyond letting time pass. */
export function hasInput(fragment: string): boolean {
  return /&(?:do|try|choose|advance)=/.test(fragment)
}
