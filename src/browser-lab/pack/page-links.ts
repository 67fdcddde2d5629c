/** Reads the links of this version's pages for `splitbrain mark`. */
import type { PageLinks } from '../../marking/attacks/submitted-games.ts'
import { parseLink } from '../run/link.ts'
import { possibleNamesOf } from './packed-labs.ts'
import { pageBuild } from './page-html.ts'

export function pageLinks(): PageLinks {
  return {
    build: pageBuild(),
    namesOf: possibleNamesOf,
    read: (fragment) => {
      const { inputs, origin } = parseLink(fragment)
      return origin === undefined
        ? null
        : { lines: inputs.flatMap((input) => (input.type === 'do' ? input.line : [])), build: origin.build }
    },
  }
}
