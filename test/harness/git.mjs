// What the runner asks Git. A source archive has no repository, so each function may return null.
import { execaSync } from 'execa'

function git(root, ...args) {
  const { failed, stdout } = execaSync('git', args, { cwd: root, reject: false })
  return failed ? null : stdout
}

/** Returns the commit at which the branch left `origin/main`. Without that remote, it is the latest commit. */
export function baseCommit(root) {
  return git(root, 'merge-base', 'HEAD', 'origin/main') ?? git(root, 'rev-parse', '--verify', '--quiet', 'HEAD')
}

export function commitTimeMs(root, commit) {
  return 1000 * Number(git(root, 'show', '--no-patch', '--format=%ct', commit))
}

/** Returns the paths that differ from `commit`, committed or not. A renamed file counts with both paths. */
export function changedPaths(root, commit) {
  const tracked = git(root, 'diff', '--name-only', '--no-renames', '--relative', '-z', '--end-of-options', commit, '--')
  const untracked = git(root, 'ls-files', '--others', '--exclude-standard', '-z')
  return tracked === null ? null : `${tracked}${untracked}`.split('\0').filter((path) => path !== '')
}
