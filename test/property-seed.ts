/** Seeds every property test. The deep round sets SPLITBRAIN_SEED to a new number. */
import * as fc from 'fast-check'

fc.configureGlobal({ seed: Number(process.env.SPLITBRAIN_SEED || 1) })
