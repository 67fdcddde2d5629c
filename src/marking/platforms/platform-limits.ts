/** Gradescope's defaults are 10 minutes and 768 MB. The rest is for the marker itself, and for stopping what still runs. */
export const TIME_LIMIT_SECONDS = 540
export const GRADESCOPE_MEMORY_MB = 512
/** The requests a second that the lab and a challenge's nodes can serve on half a core. */
export const HALF_CORE_RATE = 100
/** The most that Classroom 50 fetches of an autograder: `MAX_FETCH_BYTES` in its `runner.py`. */
export const CLASSROOM50_MAX_MIB = 10
