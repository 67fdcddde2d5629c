/** Gives each distinct finding of `splitbrain chaos` its bug report as soon as its round has ended, and lists them at the end. */
import { type DistinctFinding, Findings } from '../../chaos/minimise/findings.ts'
import { holdRunFolder } from '../../lab/run/recording/run-folder.ts'
import type { SuiteResult } from '../../report/result.ts'
import { messageOf } from '../../util/error-message.ts'
import { displayPath } from '../../util/io/user-script-files.ts'
import { plural } from '../../util/plural.ts'
import { type CliContext, printLine } from '../context.ts'

export class FindingReports {
  /** For each round with a new finding, the one that heads its report. */
  readonly headings: DistinctFinding[] = []
  readonly #context: CliContext
  readonly #findings = new Findings()
  /** The report in each run folder. */
  readonly #files = new Map<string, string>()
  #writing: Promise<void> = Promise.resolve()

  constructor(context: CliContext) {
    this.#context = context
  }

  /** `result` must be masked. `replays` says how often its lab has failed again. */
  add(result: SuiteResult, replays?: string): void {
    const finding = this.#findings.add(result)
    if (finding !== undefined) this.headings.push(finding)
    // The folders of a frequent finding would displace that of a rare one. The writer of a page releases a folder, so each round holds all.
    for (const { folder } of this.headings) holdRunFolder(folder)
    if (finding === undefined) return
    this.#writing = this.#writing
      .then(
        async () =>
          void this.#files.set(finding.folder, await (await import('./minimise.ts')).reportOriginal(this.#context, finding, replays)),
      )
      .catch((error: unknown) => printLine(this.#context.stderr, `splitbrain: no bug report was written: ${messageOf(error)}`))
  }

  /** Resolves when all reports are written. */
  async lines(): Promise<string[]> {
    await this.#writing
    const { all } = this.#findings
    const rows = all.flatMap(({ violation: { check, why }, folder, rounds }, at) => [
      `  in ${plural(rounds, 'lab')}, ${check}: ${why.split('\n')[0]}`,
      ...(all[at + 1]?.folder === folder ? [] : [`    see ${displayPath(this.#files.get(folder) ?? folder)}`]),
    ])
    return all.length === 0 ? [] : ['', `${plural(all.length, 'distinct finding')}:`, ...rows]
  }
}
