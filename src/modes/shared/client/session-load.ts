/** What the modes whose clients have sessions tell a load. */
import { MAX_LOAD_CLIENTS } from '../../../protocol/load-limits.ts'
import type { ModeLoad } from '../../../protocol/mode-capabilities.ts'

/** A load leaves this share of the servers' sessions to other clients, and to sessions that were abandoned. */
const FREE_SHARE = 1 / 4

export const SESSION_LOAD: ModeLoad = {
  opensSessions: true,
  maxClients: ({ sessions }) => Math.min(MAX_LOAD_CLIENTS, Math.ceil(Number(sessions ?? Number.POSITIVE_INFINITY) * (1 - FREE_SHARE))),
}
