// A Vitest reporter that writes the data for `reports.mjs` to the output file. Vitest's own JSON lacks diffs and unhandled errors.
import { writeFileSync } from 'node:fs'
import { relative } from 'node:path'

function errorOf({ message, diff, stacks = [] }) {
  const frame = stacks.find(({ file }) => !file.includes('node_modules'))
  return { message: String(message), diff, at: frame && `${relative('.', frame.file)}:${frame.line}` }
}

function testOf(test) {
  const { state, errors = [] } = test.result()
  const ms = test.diagnostic()?.duration ?? 0
  return { name: test.fullName, state, tags: test.tags, meta: test.meta(), ms, errors: errors.map(errorOf) }
}

function fileOf(module) {
  const { duration, collectDuration } = module.diagnostic()
  const outsideTests = [module, ...module.children.allSuites()].flatMap((suite) => suite.errors())
  return {
    file: relative('.', module.moduleId),
    ms: duration,
    importMs: collectDuration,
    errors: outsideTests.map(errorOf),
    tests: [...module.children.allTests()].map(testOf),
  }
}

export default class JsonReporter {
  #path

  onInit({ config }) {
    this.#path = config.outputFile
  }

  onTestRunEnd(modules, unhandled) {
    writeFileSync(this.#path, JSON.stringify({ files: modules.map(fileOf), unhandled: unhandled.map(errorOf) }))
  }
}
