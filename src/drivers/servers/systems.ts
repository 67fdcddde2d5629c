/** The table of real servers. Each system is loaded on demand. */
import type { Store } from '../../application/stores.ts'
import type { CreateSystem } from './types.ts'

type LoadSystem = () => Promise<CreateSystem>

/** The systems by `Mode.driver`. They all run on the driver in this folder. */
export const SERVER_SYSTEMS: Readonly<Record<Store, LoadSystem> & Record<string, LoadSystem>> = {
  etcd: async () => {
    const { EtcdSystem } = await import('./etcd/system.ts')
    return (host) => new EtcdSystem(host)
  },
  redis: async () => {
    const { RedisSystem } = await import('./redis/system.ts')
    return (host) => new RedisSystem(host)
  },
  service: async () => (await import('./service/system.ts')).createServiceSystem,
  postgres: async () => (await import('./postgres/system.ts')).createPostgresSystem,
}
