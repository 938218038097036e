// The cover of a book, for the shop and the console.
import { memo, useState, type ReactNode } from 'react';
import { cover, type Shape } from './covers';
import type { Schema } from './schema';

const draw = ([Tag, attributes, content]: Shape, key: number): ReactNode => {
  const Element = Tag as 'g';
  return (
    <Element key={key} {...attributes}>
      {Array.isArray(content) ? content.map(draw) : content}
    </Element>
  );
};

export type CoverProps = Pick<Schema<'Book'>, 'id' | 'title' | 'authors' | 'cover'>;

// Shows the catalogue's cover image, or a generated cover if there is none or it fails to load.
// Hidden from screen readers, because the title is always next to it.
export const Cover = memo(
  function Cover({ id, title, authors, cover: picture }: CoverProps) {
    const [failedUrl, setFailedUrl] = useState<string>();
    if (picture && picture.url !== failedUrl)
      return (
        <img
          src={picture.url}
          width={picture.width}
          height={picture.height}
          className="cover"
          alt=""
          loading="lazy"
          decoding="async"
          onError={() => setFailedUrl(picture.url)}
        />
      );
    const { width, height, shapes } = cover({ id, title, authors });
    return (
      <svg viewBox={`0 0 ${width} ${height}`} className="cover" aria-hidden>
        {shapes.map(draw)}
      </svg>
    );
  },
  (previous, next) =>
    previous.id === next.id &&
    previous.title === next.title &&
    `${previous.authors}` === `${next.authors}` &&
    previous.cover?.url === next.cover?.url,
);
