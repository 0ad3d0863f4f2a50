/** The revisions that a store has. Times are in milliseconds. */
export interface StoreState {
  revision: number;
  oldest: number;
  /** 0 if it is unknown. */
  size: number;
  /** From when on revisions have a time; null if none has. */
  firstTime: number | null;
  /** Where a continuous backup ends. */
  lastTime: number | null;
  earlierParts: string[];
}
