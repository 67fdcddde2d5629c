/** The words that make a name that of a credential, as sources of regular expressions that ignore case. */

/** These count in any text, also in a log or a program. The setting `pass-env` holds only names. */
export const CERTAIN_NAME =
  '(?:(?<!by|com)pass(?!-?env\\b)(?:word|wd|phrase)?|pwd|secret|token|credentials?|(?:api|access|private|secret|signing)[_-]?key)'

/** In a log, `auth:` is more often the name of a module. */
export const NAME_IN_FILES = `(?:${CERTAIN_NAME}|auth(?!or(?!i)))`

/** In a user's own settings these count too. A log or a program has `key` and `session` as ordinary words. */
export const LIKELY_NAME = `(?:${NAME_IN_FILES}|key|session|cookie|[cx]srf|jwt|nonce|bearer|signature|webhook|(?<![a-z])(?:pw|pin|otp|sid|pat|sig|salt)(?![a-z]))`
