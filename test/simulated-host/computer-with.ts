import { EventEmitter } from 'node:events'
import * as fs from 'node:fs'
import { onTestFinished } from 'vitest'
import { Computer } from '../../src/simulated-host/computer.ts'

/** Returns a computer whose only program is `program`. Its real clock advances by a millisecond at each reading. */
export function computerWith(program = () => {}, residentBytes = () => 0) {
  let realMs = 0
  const platform = {
    ...{ Emitter: EventEmitter, buffer: (content) => Buffer.from(content), fs, process: {}, writeOutput: () => {} },
    ...{ nextTask: setImmediate, sleep: (ms, run) => setTimeout(run, ms), realNowMs: () => realMs++, residentBytes },
  }
  const findProgram = () => () => program(computer.globals)
  const computer = new Computer({ seed: 1, pace: 'fast', platform, findProgram, computeLimitMs: 1_000 })
  onTestFinished(() => computer.stop())
  return { computer, ...computer.globals, wait: computer.modules['timers/promises'].setTimeout }
}
