/**
 * The outlines that the bundled lessons had in each release. The links of 0.7.0 and earlier have none, and `mark` trusts no outline that
 * a link gives. `test/fixtures/releases/add-outlines.mjs` adds a release.
 */
import { type Outline, parseOutline } from './outline.ts'
import table from './released-outlines.json' with { type: 'json' }

/** By version, oldest first, and then by lesson. A version lists only the lessons that differ from the version before. */
const OUTLINES: Readonly<Record<string, Readonly<Record<string, string>>>> = table

/** Today's ids of the questions whose wording has changed, but not their meaning or their choices. */
const REWORDED: Readonly<Record<string, string>> = {
  // sharded/table-dead-server of 0.6.0
  vovg: 'zjaf',
}

/** `build` is that of a link, such as `0.6.0-fe05f38f`. Returns null if no such release had the lesson. */
export function releasedOutline(lesson: string, build: string): Outline | null {
  const versions = Object.keys(OUTLINES)
  const upToBuild = versions.slice(0, versions.findIndex((version) => build.startsWith(`${version}-`)) + 1)
  const texts = upToBuild.flatMap((version) => Object.entries(OUTLINES[version] ?? {}).filter(([name]) => name === lesson))
  const outline = parseOutline(texts.at(-1)?.[1] ?? '')
  return outline?.map((stop) => (stop.kind === 'question' ? { ...stop, id: REWORDED[stop.id] ?? stop.id } : stop)) ?? null
}
