// The script `prepare`. It builds the product, also when npm 11 installs it globally from a git address.
//
// To prepare a package from git, npm clones it into a temporary folder, and runs `npm install` there. In npm 11 that command inherits
// `--global` (https://github.com/npm/cli/issues/8440). So it installs no devDependencies, and replaces the empty folder that awaits the
// package with a link to the clone, which is soon deleted.
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, realpathSync, unlinkSync } from 'node:fs'
import { join } from 'node:path'

const root = realpathSync(join(import.meta.dirname, '../..'))
const { _PACOTE_NO_PREPARE_: gitPackagesInPreparation, npm_config_global_prefix: prefix = '', npm_execpath: npm } = process.env
const globalFolder = join(prefix, 'lib/node_modules/splitbrain')

// The link that `npm link` makes to a user's own clone must stay.
if (gitPackagesInPreparation !== undefined && existsSync(globalFolder) && realpathSync(globalFolder) === root) {
  unlinkSync(globalFolder)
  mkdirSync(globalFolder)
  const locally = ['--global=false', '--location=project', '--prefix', root]
  execFileSync(process.execPath, [npm, 'ci', ...locally, '--include=dev', '--include=optional', '--ignore-scripts'], { stdio: 'inherit' })
}

await import('./build.mjs')
