/** Tests that the example in docs/guides/histories.md runs as printed, and that the page lists every model. */
import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { historyModelNames } from '../../../../src/checkers/history-files/checkers-by-model.ts'
import { lazyModules } from '../../../../src/cli/lazy-modules.ts'
import { main } from '../../../../src/cli/main.ts'
import { testContext } from '../../../cli/fake-context.ts'

const page = readFileSync('docs/guides/histories.md', 'utf8')
const block = (language: string): string => new RegExp(`^\`\`\`${language}[^\n]*\n(.*?)^\`\`\``, 'ms').exec(page)?.[1] ?? ''

describe('the histories documentation page', () => {
  test("the example's actual output matches the page", async () => {
    const [typed = '', ...shown] = block('console').split('\n')
    expect(typed).toBe('$ splitbrain check history.edn --model register')
    const { context } = testContext(lazyModules, { stdin: block('edn') })
    const said: string[] = []
    const output = { write: (text: string) => said.push(text) }
    const code = await main(['check', '-', '--model', 'register'], { ...context, stdout: output, stderr: output })
    expect(said.join('')).toBe(shown.join('\n'))
    expect(code).toBe(1)
  })

  test('every model is listed', () => {
    expect(historyModelNames.filter((name) => !page.includes(`\`${name}\``))).toEqual([])
  })
})
