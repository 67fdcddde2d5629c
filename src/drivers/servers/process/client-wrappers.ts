/** Gives `exec` a `redis-cli` that calls the lab's server. Unlike psql and etcdctl, it reads no address from the environment. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { delimiter, join, resolve } from 'node:path'
import { shellQuote } from '../../../util/io/command-hint.ts'
import { isExecutableFile } from '../../../util/io/executable-file.ts'
import type { Environment } from '../types.ts'

const REDIS_CLIENTS = ['redis-cli', 'valkey-cli']

/** Writes a wrapper for each installed client into `folder`, and puts that folder first on PATH. */
export function withClientWrappers(environment: Environment, folder: string): Environment {
  const path = process.env.PATH
  if (environment.REDIS_HOST === undefined || path === undefined) return environment
  mkdirSync(folder, { recursive: true })
  for (const name of REDIS_CLIENTS) {
    const wrapper = join(folder, name)
    const candidates = path.split(delimiter).map((entry) => resolve(entry, name))
    const program = candidates.find(isExecutableFile)
    if (program === undefined || existsSync(wrapper)) continue
    writeFileSync(wrapper, wrapperScript(program), { mode: 0o755 })
  }
  return { ...environment, PATH: `${folder}${delimiter}${path}` }
}

/** A call that names a host, port, URL or socket of its own is passed on unchanged. */
function wrapperScript(program: string): string {
  const quoted = shellQuote(program)
  return `#!/bin/sh
previous=
for argument do
  case "$previous=$argument" in
    -h=* | -p=[0-9]* | -u=*://* | -s=*) exec ${quoted} "$@" ;;
  esac
  previous=$argument
done
exec ${quoted} -h "$REDIS_HOST" -p "$REDIS_PORT" "$@"
`
}
