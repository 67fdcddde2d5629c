import { existsSync } from 'node:fs'
import { MODE_NAMES, modeWithSynonym, namesMode } from '../../modes/mode-table.ts'
import type { Mode } from '../../protocol/mode.ts'
import { UsageError } from '../../util/usage-error.ts'
import { unknownWordMessage } from '../spelling-suggestions.ts'

/** Loads the mode that `--mode` names. */
export async function modeFromFlag(name: string): Promise<Mode> {
  if (namesMode(name)) return (await import('../../modes/load-mode.ts')).loadMode(name)
  const file = ['ts', 'js', 'yaml'].map((extension) => `./${name}.${extension}`).find((path) => existsSync(path))
  if (file !== undefined) throw new UsageError(`${name} is not a built-in mode. For your own file, write --mode ${file}`)
  const meant = modeWithSynonym(name)
  if (meant !== undefined) throw new UsageError(`${name} is called ${meant} here: write --mode ${meant}`)
  throw new UsageError(`${unknownWordMessage('mode', name, MODE_NAMES)} (${MODE_NAMES.join(', ')})`)
}
