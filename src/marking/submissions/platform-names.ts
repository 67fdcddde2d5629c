/** Reads the students' names from the entries that Moodle and Canvas write into an archive of submissions. */

/**
 * Moodle writes `NAME_ID_assignsubmission_PLUGIN`. That is a folder, in some versions with a final `_`, or else the start of a file's name.
 * A student has one for uploaded files and one for online text.
 */
const MOODLE = /^(.+?)_assignsubmission_[a-z]/

/** Canvas writes `NAME_[LATE_]USER_FILE_UPLOAD` with two ids, or ends with `text.html` or `link.html`. Anonymous marking has no name. */
const CANVAS =
  /^(?:(?<name>[\p{Ll}\p{Lm}\p{Lo}\p{M}\p{N}_]+?)_(?<late>LATE_|late_)?(?<user>\d+)|(?<lateAnonymous>LATE_)?(?<anonymous>anon_[a-zA-Z\d]+))_(?:\d+_.|(?:text|link)\.html$)/u

export type Platform = 'moodle' | 'canvas'

export interface PlatformName {
  /** The name with the platform's id, which tells namesakes apart. */
  readonly student: string
  readonly platform: Platform
  readonly isLate: boolean
}

/** Returns null if no platform gives an entry this name. */
export function readPlatformName(entry: string): PlatformName | null {
  const [, ofMoodle] = MOODLE.exec(entry) ?? []
  if (ofMoodle !== undefined) return { student: ofMoodle, platform: 'moodle', isLate: false }
  const canvas = CANVAS.exec(entry)?.groups
  if (canvas === undefined) return null
  const { name, user, anonymous, late, lateAnonymous } = canvas
  return { student: anonymous ?? `${name}_${user}`, platform: 'canvas', isLate: (late ?? lateAnonymous) !== undefined }
}

/** Splits `PlatformName.student`. */
export function splitPlatformId(student: string): { readonly name: string; readonly id: string | null } {
  const [, name = student, id = null] = /^(.*)_(\d+)$/.exec(student) ?? []
  return { name, id }
}
