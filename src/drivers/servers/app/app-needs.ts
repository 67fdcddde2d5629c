/** Checks that what an application needs is installed, so that its lab is skipped like one whose server is missing. */
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { appSpecOf } from '../../../application/app-spec.ts'
import { packagePath } from '../../../package.ts'
import type { Settings } from '../../../protocol/mode.ts'
import { commandHint, shellQuote } from '../../../util/io/command-hint.ts'
import { ProgramNotInstalled } from '../../../util/io/environment-errors.ts'

/** Throws ProgramNotInstalled, with one line that says what to do, if the file or folder of `app-needs` is missing. */
export function checkAppNeeds(settings: Settings): void {
  const spec = appSpecOf(settings)
  if (spec === null || spec.needs === null || existsSync(resolve(spec.dir, spec.needs))) return
  throw new ProgramNotInstalled(`cannot find ${spec.needs}, which the application needs: ${remedyFor(resolve(spec.dir), spec.install)}`)
}

function remedyFor(folder: string, install: string | null): string {
  if (install === null) return `install it in ${folder}`
  // The package's own folder may be read-only, or a cache that npx replaces.
  if (folder !== resolve(packagePath('labs/applications'))) return `install it with \`cd ${shellQuote(folder)} && ${install}\``
  return `install it with \`${commandHint('splitbrain new --applications shop')} && (cd shop && ${install})\`, and use the lessons in shop/`
}
