// A bar chart of one month's sales by day, in one currency.
import { BarController, BarElement, CategoryScale, Chart, LinearScale, Tooltip } from 'chart.js';
import { useEffect, useMemo, useRef } from 'react';
import { money, shortMoney } from '../shared/money';
import type { Schema } from '../shared/schema';

Chart.register(BarController, BarElement, CategoryScale, LinearScale, Tooltip);

interface SalesChartProps {
  today: string;
  currency: string;
  days: Schema<'SalesDay'>[];
}

const dayAndMonth = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'short', timeZone: 'UTC' });

function daysOfMonth(today: string) {
  const [year, month] = today.split('-').map(Number);
  return Array.from({ length: new Date(Date.UTC(year, month, 0)).getUTCDate() }, (_, i) =>
    dayAndMonth.format(Date.UTC(year, month - 1, i + 1)),
  );
}

function drawChart(canvas: HTMLCanvasElement, { today, currency, days }: SalesChartProps) {
  // A canvas cannot refer to CSS variables, so each update reads them.
  const token = (name: string) => () => getComputedStyle(canvas).getPropertyValue(name);
  const labels = daysOfMonth(today);
  const ticks = { color: token('--soft'), font: { family: token('--sans')() } };
  return new Chart(canvas, {
    type: 'bar',
    data: {
      labels,
      datasets: [
        {
          data: labels.map((_, i) => days.find(({ day }) => day === i + 1)?.total.minor ?? 0),
          backgroundColor: token('--ink'),
        },
      ],
    },
    options: {
      animation: false,
      locale: 'en',
      maintainAspectRatio: false,
      interaction: { mode: 'index', intersect: false },
      scales: {
        x: { grid: { display: false }, ticks: { ...ticks, maxRotation: 0, autoSkipPadding: 16 } },
        y: {
          grid: { color: token('--line') },
          ticks: {
            ...ticks,
            precision: 0,
            maxTicksLimit: 6,
            callback: (minor) => shortMoney({ currency, minor: Number(minor) }),
          },
        },
      },
      plugins: {
        tooltip: { displayColors: false, callbacks: { label: ({ raw }) => money({ currency, minor: Number(raw) }) } },
      },
    },
  });
}

// Ignores the days in other currencies.
export function SalesChart({ today, currency, days: allDays }: SalesChartProps) {
  const days = useMemo(() => allDays.filter(({ total }) => total.currency === currency), [allDays, currency]);
  const canvas = useRef<HTMLCanvasElement>(null);
  const labels = daysOfMonth(today);
  const description = `Sales by day. ${days.map(({ day, total }) => `${labels[day - 1]}: ${money(total)}`).join('; ')}`;
  useEffect(() => {
    const chart = drawChart(canvas.current!, { today, currency, days });
    const scheme = matchMedia('(prefers-color-scheme: dark)');
    scheme.onchange = () => chart.update();
    return () => {
      scheme.onchange = null;
      chart.destroy();
    };
  }, [today, currency, days]);
  return (
    <div className="sales-chart">
      <canvas ref={canvas} role="img" aria-label={description} />
    </div>
  );
}
