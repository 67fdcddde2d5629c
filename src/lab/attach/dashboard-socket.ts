/** Opens the socket that `splitbrain top` attaches to. If that fails, the lab still starts and reports the reason. */
import { systemReasonOf } from '../../util/io/environment-errors.ts'
import { stateFolder } from '../../util/io/state-folder.ts'
import { type AttachableLab, AttachServer } from './attach-server.ts'
import { socketsFolder } from './socket-registry.ts'

export interface DashboardEndpoint {
  /** The command that attaches a dashboard from another terminal; null if there is no socket. */
  readonly command: string | null
  /** Text for the user: the command, or the reason why there is no socket. */
  readonly words: string
  close(): void
}

export async function openDashboardEndpoint(
  lab: AttachableLab,
  folder = socketsFolder(stateFolder(process.env)),
): Promise<DashboardEndpoint> {
  try {
    const server = await AttachServer.open(lab, folder)
    const { command } = server
    return { command, words: `${command} (in another terminal)`, close: () => server.close() }
  } catch (error) {
    const path = error instanceof Error && 'path' in error ? `${error.path}: ` : ''
    const advice = path === '' ? '' : '; set XDG_STATE_HOME to use another folder'
    return { command: null, words: `none: ${path}${systemReasonOf(error)}${advice}`, close: () => {} }
  }
}
