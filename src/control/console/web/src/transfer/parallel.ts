// Doing a few things at a time.

/** Browsers open six connections to a host. Two stay free for the screens. */
export const AT_ONCE = 4;

export type Many<T> = Iterable<T> | AsyncIterable<T>;

/** After an error nothing new begins. It is thrown when all that had begun has ended. */
export async function inParallel<T>(items: Many<T>, work: (item: T) => Promise<void>) {
  const queue = (async function* () {
    yield* items;
  })();
  const errors: unknown[] = [];
  const worker = async () => {
    try {
      for await (const item of queue) if (errors.length === 0) await work(item);
    } catch (error) {
      errors.push(error);
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, worker));
  if (errors.length > 0) throw errors[0];
}

/** Lets so many run at a time. The others wait in their order. */
export class Turns {
  private readonly waiting: (() => void)[] = [];

  constructor(private free: number) {}

  async take<T>(work: () => Promise<T>): Promise<T> {
    if (this.free > 0) this.free--;
    else await new Promise<void>((resolve) => this.waiting.push(resolve));
    try {
      return await work();
    } finally {
      const next = this.waiting.shift();
      if (next) next();
      else this.free++;
    }
  }
}
