import { Quorate } from 'quorate-client';

await new Quorate().discover('pay', {
  onChange: (instances) => console.log('pay is at', instances.map(({ uri }) => uri).join(' ') || 'no address'),
});
