/** `splitbrain new --protocol FILE`: writes a working protocol to start from. */
import { dirname, isAbsolute } from 'node:path'
import { commandHint, shellQuote } from '../util/io/command-hint.ts'
import { UsageError } from '../util/usage-error.ts'
import { writeNewFile } from './create-without-overwrite.ts'
import { provideDeclarations, referenceLine } from './editor-type-declarations.ts'
import { protocolTemplate, TEMPLATE_BUG } from './protocol-template.ts'

/** Writes the starter protocol to `file`, and returns the lines to print. */
export function newProtocol(file: string): string[] {
  const language = /\.m?([jt]s)$/.exec(file)?.[1] as 'ts' | 'js' | undefined
  if (language === undefined || /\.d\.m?ts$/.test(file))
    throw new UsageError(`a protocol is a TypeScript or JavaScript file, such as mine.ts or mine.js, not ${file}`)
  writeNewFile(file, referenceLine(dirname(file)) + protocolTemplate(language))
  const mode = modeFlag(file)
  const commands = [mode, `sim ${mode} --seeds 1..1000`, `explore ${mode}`, `explore ${mode} --bug ${TEMPLATE_BUG}`]
  return [
    `wrote ${file}`,
    ...provideDeclarations(dirname(file)),
    'run it on real processes, simulate it, explore its states, and find its bug:',
    ...commands.map((command) => `  ${commandHint(`splitbrain ${command}`)}`),
  ]
}

export function modeFlag(file: string): string {
  return `--mode ${shellQuote(isAbsolute(file) || /^\.\.?\//.test(file) ? file : `./${file}`)}`
}
