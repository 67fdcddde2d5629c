/** Lets a test file depend on a real server, which a developer's machine may not have. */
import { existsSync, readdirSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { describe, it } from 'vitest'

/** The programs of which one must be installed, and the Debian package that has the first. */
const SERVERS = {
  etcd: { programs: ['etcd'], debianPackage: 'etcd-server' },
  redis: { programs: ['redis-server', 'valkey-server'], debianPackage: 'redis-server' },
  postgres: { programs: ['postgres'], debianPackage: 'postgresql' },
  nats: { programs: ['nats-server'], debianPackage: 'nats-server' },
} as const

export type ServerName = keyof typeof SERVERS

export const isServerName = (name: string): name is ServerName => name in SERVERS

const DEBIAN_POSTGRES = '/usr/lib/postgresql'

export function isInstalled(server: ServerName): boolean {
  const versions = existsSync(DEBIAN_POSTGRES) ? readdirSync(DEBIAN_POSTGRES) : []
  const folders = [...(process.env.PATH ?? '').split(delimiter), '/usr/sbin', ...versions.map((name) => join(DEBIAN_POSTGRES, name, 'bin'))]
  return process.platform === 'linux' && SERVERS[server].programs.some((name) => folders.some((folder) => existsSync(join(folder, name))))
}

/** Like `describe`. Without the server, the tests are skipped with a message, or fail if SPLITBRAIN_REQUIRE_SERVERS is 1. */
export function describeWith(server: ServerName, title: string, body: () => void): void {
  if (isInstalled(server)) {
    describe(title, body)
    return
  }
  const missing = `${SERVERS[server].programs[0]} is not installed (apt install ${SERVERS[server].debianPackage})`
  const message = process.platform === 'linux' ? missing : 'real servers need Linux'
  describe(title, () => {
    it(`needs ${server}`, ({ skip }) => {
      if (process.env.SPLITBRAIN_REQUIRE_SERVERS === '1') throw new Error(`${message}, and SPLITBRAIN_REQUIRE_SERVERS=1 forbids a skip`)
      console.warn(`skipped "${title}": ${message}`)
      skip(message)
    })
  })
}
