/** Recognises the files from which an application loads variables. */
import type { Settings } from '../protocol/mode.ts'
import { parseJson, textsIn } from '../util/json-path.ts'
import { wordsOf } from './withheld-values.ts'

/** The options and variables of Node, Bun, uvicorn and dotenv that name such a file. */
const NAMES_ENV_FILE = /env[-_]file(?:-if-exists)?$|^dotenv_config_path$/i

/** Such as `.env`, `.env.local` or `config/test.env`. */
export function isEnvFileName(path: string): boolean {
  return /(?:^|\/)\.env[.-][^/]*$|\.env$/.test(path)
}

/** Returns the paths as the application's commands and variables give them. */
export function envFilesNamedIn(settings: Settings): string[] {
  const texts = ['app', 'app-setup', 'app-env'].flatMap((name) => textsIn(parseJson(settings[name] ?? '') ?? settings[name]))
  return envFilesNamedBy(texts)
}

export function envFilesNamedBy(texts: readonly string[]): string[] {
  // A text is either a word of a list, or a line for the shell.
  return [texts, texts.flatMap(wordsOf)].flatMap(envFilesAmong)
}

function envFilesAmong(words: readonly string[]): string[] {
  const paths = words.flatMap((word) => word.split('=')).map((part) => part.replace(/^["']|["']?;?$/g, ''))
  return paths.filter((path, at) => isEnvFileName(path) || NAMES_ENV_FILE.test(paths[at - 1] ?? ''))
}
