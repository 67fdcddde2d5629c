/** Decides which stores the lab starts for an application beside the servers under test, and which variables a run cannot supply. */
import { placeholdersIn } from '../util/placeholders.ts'

export const STORES = ['postgres', 'redis'] as const
export type Store = (typeof STORES)[number]

/** The variables that lead to a store, whether it is under test or a single server. */
export const STORE_VARIABLES: Readonly<Record<Store, readonly string[]>> = {
  postgres: [
    'DATABASE_URL',
    'DATABASE_READER_URL',
    'DATABASE_MULTI_HOST_URL',
    'PGHOST',
    'PGPORT',
    'PGUSER',
    'PGPASSWORD',
    'PGDATABASE',
    'PGSSLMODE',
  ],
  redis: ['REDIS_URL', 'REDIS_HOST', 'REDIS_PORT', 'REDIS_PASSWORD', 'REDISCLI_AUTH'],
}

/** The variables that only one driver supplies. */
export const DRIVER_VARIABLES = [
  {
    driver: 'redis',
    names: ['REDIS_SENTINELS', 'REDIS_SENTINEL_NAME', 'REDIS_SENTINEL_PASSWORD'],
    remedy:
      'Only redis mode has Sentinels. Use {REDIS_URL}, which every mode can supply, or run only labs of redis mode, such as failovers/redis',
  },
  {
    driver: 'etcd',
    names: ['ETCD_ENDPOINTS', 'ETCD_USERNAME', 'ETCD_PASSWORD', 'ETCDCTL_ENDPOINTS', 'ETCDCTL_USER'],
    remedy: 'Only etcd mode runs etcd. Choose that mode, or give the value for an etcd of your own',
  },
]

interface StoreNeeds {
  readonly stores: readonly Store[]
  readonly env: Readonly<Record<string, string>>
}

/** Returns the stores that the application names, or whose variables it uses, except the one that `driver` runs itself. */
export function otherStoresOf({ stores, env }: StoreNeeds, driver: string | undefined): Store[] {
  const used = Object.values(env).flatMap(placeholdersIn)
  const isNeeded = (store: Store): boolean => stores.includes(store) || used.some(({ name }) => STORE_VARIABLES[store].includes(name))
  return STORES.filter((store) => store !== driver && isNeeded(store))
}

/** Returns the error for the first placeholder in `env` that is a variable of another driver, or null. */
export function findUnsuppliedVariable(env: StoreNeeds['env'], driver: string | undefined): string | null {
  for (const [variable, template] of Object.entries(env))
    for (const { name } of placeholdersIn(template)) {
      const owner = DRIVER_VARIABLES.find(({ names }) => names.includes(name))
      if (owner !== undefined && owner.driver !== driver)
        return `app-env uses {${name}} in ${variable}, but this run cannot supply it. ${owner.remedy}`
    }
  return null
}
