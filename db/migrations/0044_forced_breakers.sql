-- What operators have said over the failure policy. Every orchestrator and executor follows it.
CREATE TABLE orders.forced_breakers (
  target  text NOT NULL,
  work    text NOT NULL,
  mode    text NOT NULL CHECK (mode IN ('forced_open', 'observing')),
  said_by text NOT NULL,
  reason  text NOT NULL,
  PRIMARY KEY (target, work)
);
