/** Locates the per-user state folder, which holds the prompt history, lesson progress and the code cache. */
import { homedir } from 'node:os'
import { isAbsolute, join } from 'node:path'

/** `$XDG_STATE_HOME/splitbrain`, or `~/.local/state/splitbrain`. The XDG specification requires ignoring a relative path. */
export function stateFolder(env: Readonly<Record<string, string | undefined>>): string {
  const configured = env.XDG_STATE_HOME ?? ''
  return join(isAbsolute(configured) ? configured : join(homeOrRoot(), '.local', 'state'), 'splitbrain')
}

/** Returns the home directory, or `/` if the user has none, as `login` does. The lab must open even if it cannot save its state. */
function homeOrRoot(): string {
  try {
    return homedir()
  } catch {
    return '/'
  }
}
