/** Finds links to the page in plain text, Markdown, HTML and the shortcut files of browsers. */

const FRAGMENT = /(?<=#)(?:view=picture&)?(?:lesson|mode)=[^\s"<>#\p{Cc}]*/gu
/** A recorded run ends with its hash, so whatever follows belongs to the text around the link. */
const RUN = /^.*?&hash=[0-9a-f]{16}/
const UP_TO_PUNCTUATION = /^[^\])]*[\p{L}\p{N}=]/u
/**
 * Matches a link whose `#` is percent-encoded once or more. If its `=` is encoded too, the link is a parameter of a redirect, and ends at
 * the next `&`. A plain fragment is matched first, since a command in it may look like such a link.
 */
const ENCODED = new RegExp(
  `#${FRAGMENT.source}|%(?<outer>(?:25)*)23(?:view|lesson|mode)(?:(?<plain>=[^\\s"<>#]*)|%(?:25)*3[Dd][^\\s"<>#&]*)`,
  'gu',
)
/** The field that ends a recorded run, with whatever a program has made of its `=`. */
const HASH_FIELD = /hash(?:=|[%*-](?:25)*3D)([0-9a-f]{16})/gi

/** Returns each distinct fragment, without its `#`. It may be damaged. */
export function findLinks(text: string): readonly string[] {
  const plain = text.replace(/&(?:amp|#0*38|#x0*26);(?:amp;)*/gi, '&').replace(/\\(?=[&_*+#=.-])/g, '')
  const fragments = (unwrapLinks(plain).match(FRAGMENT) ?? []).map(
    (found) => (RUN.exec(found) ?? UP_TO_PUNCTUATION.exec(found))?.[0] ?? found,
  )
  return [...new Set(fragments)]
}

/** Undoes the percent-encoding that a mail program or a redirect has added to a link. */
function unwrapLinks(text: string): string {
  return text.replace(ENCODED, (found: string, outer: string | undefined, plain: string | undefined) => {
    if (outer === undefined) return found
    if (plain !== undefined) return found.replace(`%${outer}23`, '#')
    let link = found
    // The page writes only ASCII into a link. `decodeURIComponent` would throw for one that was cut short.
    for (let layer = 0; layer <= outer.length / 2; layer++)
      link = link.replace(/%([0-7][\da-f])/gi, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)))
    return `${link} `
  })
}

/** Whether the text has the end of a recorded run that `findLinks` does not return, as after an encoding that it does not know. */
export function hasUnreadableLink(text: string): boolean {
  const links = findLinks(text)
  return [...text.matchAll(HASH_FIELD)].some(([, hash = '']) => !links.some((link) => link.includes(hash)))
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
