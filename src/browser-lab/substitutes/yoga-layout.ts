/** Replaces Ink's `yoga-layout` in the page. The package's entry has a top-level await, which a chunk cannot hold. */
import { loadYoga } from 'yoga-layout/load'

const Yoga = {}

/** Ink can draw once this has resolved. */
export const yogaLoaded: Promise<unknown> = loadYoga().then((loaded) => Object.assign(Yoga, loaded))

export default Yoga
