// Vitest's JSON reporter, without the line that it prints about its file.
import { writeFile } from 'node:fs/promises'
import { JsonReporter } from 'vitest/node'

export default class SilentJsonReporter extends JsonReporter {
  writeReport(report) {
    return writeFile(this.ctx.config.outputFile, report)
  }
}
