/** Writes jepsen.log, and prints the same lines for the user. */
import { join } from 'node:path'
import { writeStoreFile } from './results/store-folder.ts'

/** Where a test's output goes. */
export interface TestOutput {
  print(line: string): void
  /** Reports the test's progress, about once a second. */
  progress(line: string): void
}

const MAX_BUFFERED_CHARS = 64_000

export class TestLog {
  readonly #file: string
  readonly #isJson: boolean
  readonly #output: TestOutput
  #buffered = ''

  constructor(folder: string, isJson: boolean, output: TestOutput) {
    this.#file = join(folder, 'jepsen.log')
    this.#isJson = isJson
    this.#output = output
  }

  /** Prints a line and logs it. */
  info(line: string): void {
    this.#output.print(line)
    this.record(line)
  }

  warn(line: string): void {
    this.#output.print(`warning: ${line}`)
    this.record(line, 'WARN')
  }

  /** Logs a line without printing it. */
  record(message: string, level: 'INFO' | 'WARN' | 'ERROR' = 'INFO'): void {
    const time = new Date().toISOString()
    this.#buffered += `${this.#isJson ? JSON.stringify({ '@timestamp': time, level, message }) : `${time} ${level} ${message}`}\n`
    if (this.#buffered.length < MAX_BUFFERED_CHARS) return
    try {
      this.flush()
    } catch {
      // The caller may be the router, which must not fail. A disk that stays full is reported by the next `flush`.
    }
  }

  /** Throws EnvironmentFailure if the file cannot be written. */
  flush(): void {
    const text = this.#buffered
    this.#buffered = ''
    if (text !== '') writeStoreFile(this.#file, text, 'append')
  }
}
