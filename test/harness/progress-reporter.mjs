// A Vitest reporter that prints a row of dots for progress, and Vitest's usual report for failures only.
import { DefaultReporter } from 'vitest/node'

const PROGRESS_DOTS = 40

export default class ProgressReporter extends DefaultReporter {
  #files = 0
  #ended = 0
  #dots = 0

  constructor() {
    super({ summary: false, silent: 'passed-only', isTTY: false })
  }

  /** Leaves out the banner. */
  onInit(context) {
    this.ctx = context
  }

  onTestRunStart(specifications) {
    super.onTestRunStart(specifications)
    this.#files = specifications.length
  }

  onTestModuleEnd(module) {
    if (module.state() === 'failed') {
      this.log()
      super.onTestModuleEnd(module)
    }
    const dots = Math.floor((PROGRESS_DOTS * ++this.#ended) / this.#files)
    process.stdout.write('.'.repeat(dots - this.#dots))
    this.#dots = dots
  }

  /** `summary.mjs` counts the tests of all steps instead. */
  reportTestSummary() {}
}
